// Syncs `channels` with Telegram: the bot's rights, the title and the public name.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"
#include "storage/channels.hpp"

namespace coursegate::telegram_bot {

// Handles update_kind::blocked, unblocked and chat_updated of a channel or group. The row and the message to the
// person who added the bot commit with the update.
async::task<response> handle_bot_status_update(bot_context& ctx, const update_context& update);

// Asks Telegram about a claimed channel, and stores the response. Returns false if Telegram gave none. A crash loses
// only the check, which is repeated an hour later.
async::task<bool> refresh_channel_status(
    const bot_context& ctx, telegram_client& telegram, channel_check check);

// Checks the channels that are due. No update reports that a chat has become public, and Telegram drops updates that
// nobody has fetched for a day.
async::task<void> refresh_due_channels(const bot_context& ctx, telegram_client& telegram);

} // namespace coursegate::telegram_bot
