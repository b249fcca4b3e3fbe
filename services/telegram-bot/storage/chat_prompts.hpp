// Prompts that wait for an answer in a chat. A chat has one at a time: a new prompt replaces it, and any command ends
// it.
#pragma once

#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

struct chat_prompt
{
    std::string bot;
    std::int64_t chat_id = 0;
    std::int64_t telegram_id = 0; // only this person's message is the answer
    std::string step;             // "grant.reason"; handlers/routes.cpp maps it to a handler
    std::string data = "{}";      // JSON: what is known so far
};

inline constexpr std::chrono::minutes prompt_lifetime{30};

void save_prompt(db::transaction& tx, const chat_prompt& prompt);
std::optional<chat_prompt> find_active_prompt(
    db::transaction& tx, const std::string& bot, std::int64_t chat_id);
void clear_prompt(db::transaction& tx, const std::string& bot, std::int64_t chat_id);

} // namespace coursegate::telegram_bot
