// Chats that come and go.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>

namespace coursegate::telegram_bot {

// The bot was blocked or removed, or the user was deactivated. Drops the chat's waiting messages. Nothing is
// sent until a person writes there (storage/people.hpp) or unblocks the bot.
void chat_is_gone(db::transaction& tx, const std::string& bot, std::int64_t chat_id);
void chat_is_back(db::transaction& tx, const std::string& bot, std::int64_t chat_id);

// A group became a supergroup: its waiting and future messages go to the new chat.
void chat_has_moved(db::transaction& tx, const std::string& bot, std::int64_t from, std::int64_t to);

} // namespace coursegate::telegram_bot
