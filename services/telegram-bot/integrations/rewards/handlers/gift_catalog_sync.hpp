// Syncs the gifts that each bot can buy, their stickers, and the bot's balance. It changes nothing at Telegram, so a
// crash only delays the sync.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include <string>

namespace coursegate::telegram_bot {

// Stores the list and the balance first, then downloads the stickers that are new.
async::task<void> refresh_gift_catalog(bot_context& ctx, telegram_client& telegram, std::string bot);
async::task<void> refresh_gift_catalogs(bot_context& ctx, telegram_client& telegram);

} // namespace coursegate::telegram_bot
