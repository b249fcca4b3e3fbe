// Resolve the person, bot and chat that a call below /control/telegram/ names. All throw not_found_error,
// conflict_error or bad_field.
#pragma once

#include "handlers/control/request_helpers.hpp"

namespace coursegate::sandbox {

const telegram::account& require_person(world& state, std::int64_t id);
const telegram::account& require_person(world& state, fields& body);
telegram::bot& require_bot(world& state, std::optional<std::int64_t> id); // nullopt: @sandbox_bot
telegram::bot& require_bot(world& state, fields& body);
telegram::chat& require_group(world& state, std::int64_t id);
// The group in `chat`, else the person's chat with the bot.
telegram::chat& resolve_chat(world& state, fields& body, const telegram::account& user);

nlohmann::ordered_json json_of(const telegram::button_press& press);

} // namespace coursegate::sandbox
