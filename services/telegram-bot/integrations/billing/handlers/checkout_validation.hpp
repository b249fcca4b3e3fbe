// Decides whether somebody may pay an invoice.
#pragma once

#include "handlers/conversation/integration_hooks.hpp"

namespace coursegate::telegram_bot {

// The checkout is accepted if this person placed the order, the order is open, and the price matches.
checkout_decision decide_checkout(db::transaction& tx, const update& update);

} // namespace coursegate::telegram_bot
