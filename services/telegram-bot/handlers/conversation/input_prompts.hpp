// Prompts for input in the update's chat; the next message there is the answer.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include <string>

namespace coursegate::telegram_bot {

// `data` is JSON: what is known so far.
void await_input(response& response, const update_context& update, std::string step, std::string data = "{}");
// Ends the active prompt, if there is one.
void clear_prompt(response& response, const update_context& update);

} // namespace coursegate::telegram_bot
