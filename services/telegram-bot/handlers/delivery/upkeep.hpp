// Deletes old data and counts the backlog.
#pragma once

#include "handlers/conversation/turn.hpp"

namespace coursegate::telegram_bot {

// Safe on any number of instances: deleting is idempotent.
async::task<void> put_away(tools& with);         // hourly
async::task<void> look_after_bots(tools& with);  // every ten minutes
async::task<void> count_what_waits(tools& with); // for the metrics

} // namespace coursegate::telegram_bot
