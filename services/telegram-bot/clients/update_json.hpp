// Parses Telegram's JSON updates into the types of domain/update.hpp.
#pragma once

#include "domain/update.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

struct received
{
    telegram_bot::update what;
    std::string json; // the update as Telegram sent it, for the inbox
};

// The updates in an answer to getUpdates, in order. Throws std::invalid_argument if the text is not such an
// answer.
std::vector<received> read_updates(const std::string& answer);

// Parses one update. Throws std::invalid_argument if the text is not an update. An unknown kind becomes
// happened::other.
update read_update(std::string_view json);

// Reads the successful answers to getChat and getChatMember into `chat` and `member`. Throws std::invalid_argument if
// either has no result.
update read_standing(const std::string& chat_answer, const std::string& member_answer);

// The value of allowed_updates, as JSON: all kinds that read_update understands.
std::string updates_we_want();

} // namespace coursegate::telegram_bot
