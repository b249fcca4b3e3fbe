// Deletes old data and counts the backlog.
#pragma once

#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// Safe on any number of instances: deleting is idempotent.
async::task<void> purge_old_data(bot_context& ctx);         // hourly
async::task<void> clean_up_removed_bots(bot_context& ctx);  // every ten minutes
async::task<void> update_backlog_metrics(bot_context& ctx); // every 15 seconds

} // namespace coursegate::telegram_bot
