// The Bot API's methods, by name in lower case. Other methods are answered with 404.
#pragma once

#include "domain/simulation/world.hpp"
#include "handlers/telegram/arguments.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <string>

namespace coursegate::sandbox {

// Returns the result; throws telegram::api_error.
using bot_method = nlohmann::ordered_json (*)(world&, telegram::bot&, const telegram_arguments&);
using bot_methods = std::map<std::string, bot_method, std::less<>>;

const bot_methods& profile_methods();
const bot_methods& message_methods();
const bot_methods& chat_methods();
const bot_methods& star_methods();
const bot_methods& gift_methods();

// Sends `draft` with the call's remaining arguments: the chat, the buttons, and the message that it replies to.
nlohmann::ordered_json send_draft(
    world& state, telegram::bot& caller, const telegram_arguments& input, telegram::messenger::draft draft);

} // namespace coursegate::sandbox
