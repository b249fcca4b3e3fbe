// Metrics of how soon people are notified.
#pragma once

#include "storage/notices.hpp"

#include <vector>

namespace coursegate::telegram_bot {

// Call after the transaction that stored the notices has committed.
void observe(const std::vector<notice_delays>& told);
void observe(const waiting_notices& waiting);

} // namespace coursegate::telegram_bot
