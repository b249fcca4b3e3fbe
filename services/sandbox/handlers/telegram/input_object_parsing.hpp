// The objects inside of a bot's call, which arrive as JSON: keyboards, formatting, commands. All functions throw
// telegram::api_error with Telegram's message, or with the sandbox's own for features that it does not simulate.
#pragma once

#include "domain/telegram/messenger.hpp"
#include "handlers/telegram/arguments.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

telegram::markup read_markup(const telegram_arguments& input);
telegram::link_preview read_link_preview(const telegram_arguments& input);
// Reads the field `name`, formatted by the mode in `mode_field` or by the entities in the field `entities`.
telegram::text read_formatted_text(const telegram_arguments& input, const std::string& name,
    const std::string& entities, bool allow_local, const std::string& mode_field = "parse_mode");
std::vector<telegram::command> read_commands(const std::string& json);
std::string read_command_scope(const std::string& json); // "all_private_chats", "chat 6900001001" …
telegram::menu_button read_menu_button(const std::string& json, bool allow_local);
std::optional<std::vector<std::string>> read_update_types(const std::string& json); // nullopt: no list

struct reply_target
{
    std::int32_t message = 0; // 0: no reply
    bool may_be_gone = false;
};
reply_target read_reply_target(const telegram_arguments& input);

} // namespace coursegate::sandbox
