#include "handlers/telegram/input_object_parsing.hpp"

#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"
#include "domain/telegram/url_validation.hpp"

#include "coursegate/base/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>

namespace coursegate::sandbox {

namespace {

constexpr std::size_t max_input_bytes = 1U << 15U; // bytes, before formatting is taken out

// An error in a field; the caller adds which object the field belongs to.
struct field_error
{
    std::string message;
};

// Telegram begins its sentences in lower case, but leaves its codes alone.
telegram::api_error bad_input_error(std::string description)
{
    const auto second = description.size() > 1 ? static_cast<unsigned char>(description[1]) : ' ';
    if (second != '_' && std::isupper(second) == 0)
        description[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(description[0])));
    return telegram::bad_request(description);
}

telegram::api_error unsupported_error(const std::string& label)
{
    return telegram::bad_request("the sandbox does not support " + label);
}

nlohmann::json require_valid_json(nlohmann::json out, const char* label)
{
    if (out.is_discarded())
        throw bad_input_error(std::string("can't parse ") + label + " JSON object");
    return out;
}

nlohmann::json parse_json_argument(const std::string& text, const char* label)
{
    return require_valid_json(nlohmann::json::parse(text, nullptr, false), label);
}

const nlohmann::json& required_field(const nlohmann::json& object, const char* name)
{
    const auto at = object.find(name);
    if (at == object.end())
        throw field_error{std::string("Can't find field \"") + name + '"'};
    return *at;
}

std::string text_of(const nlohmann::json& value, const char* name)
{
    if (value.is_number())
        return value.dump();
    if (!value.is_string())
        throw field_error{std::string("Field \"") + name + "\" must be of type String"};
    return value.get<std::string>();
}

std::string required_text(const nlohmann::json& object, const char* name)
{
    return text_of(required_field(object, name), name);
}

std::string optional_text(const nlohmann::json& object, const char* name)
{
    const auto at = object.find(name);
    return at == object.end() || at->is_null() ? std::string() : text_of(*at, name);
}

const nlohmann::json& required_object(const nlohmann::json& object, const char* name)
{
    const auto& out = required_field(object, name);
    if (!out.is_object())
        throw field_error{std::string("Field \"") + name + "\" must be of type Object"};
    return out;
}

bool optional_flag(const nlohmann::json& object, const char* name)
{
    const auto at = object.find(name);
    if (at == object.end() || at->is_null())
        return false;
    if (!at->is_boolean())
        throw field_error{std::string("Field \"") + name + "\" must be of type Boolean"};
    return at->get<bool>();
}

int required_number(const nlohmann::json& object, const char* name)
{
    const auto& value = required_field(object, name);
    if (!value.is_number_integer())
        throw field_error{std::string("Field \"") + name + "\" must be of type Number"};
    return static_cast<int>(
        std::clamp<std::int64_t>(value.get<std::int64_t>(), -1'000'000'000, 1'000'000'000));
}

telegram::inline_button read_inline_button(const nlohmann::json& object)
{
    if (!object.is_object())
        throw field_error{"InlineKeyboardButton must be an Object"};
    telegram::inline_button out;
    out.text = required_text(object, "text");
    out.style = optional_text(object, "style");
    for (const auto* name : {"url", "callback_data"}) {
        out.action = name;
        out.value = optional_text(object, name);
        if (!out.value.empty())
            return out;
    }
    if (optional_flag(object, "pay")) {
        out.action = "pay";
        return out;
    }
    if (object.contains("callback_game"))
        throw telegram::bad_request("BUTTON_TYPE_INVALID"); // there is no game
    for (const auto* name :
        {"switch_inline_query", "switch_inline_query_chosen_chat", "switch_inline_query_current_chat"})
        if (object.contains(name))
            throw unsupported_error(std::string("buttons with ") + name);
    for (const auto* name : {"login_url", "web_app", "copy_text"}) {
        if (!object.contains(name))
            continue;
        out.action = name;
        out.value = required_text(required_object(object, name), out.action == "copy_text" ? "text" : "url");
        return out;
    }
    throw field_error{"Text buttons are unallowed in the inline keyboard"};
}

telegram::key read_keyboard_button(const nlohmann::json& object)
{
    telegram::key out;
    if (object.is_string()) {
        out.text = object.get<std::string>();
        return out;
    }
    if (!object.is_object())
        throw field_error{"KeyboardButton must be a String or an Object"};
    out.text = required_text(object, "text");
    out.requests_contact = optional_flag(object, "request_contact");
    for (const auto* name : {"request_location", "request_poll", "request_users", "request_chat", "web_app"})
        if (object.contains(name) && object[name] != false)
            throw unsupported_error(std::string("keyboard buttons with ") + name);
    return out;
}

// Reads rows of buttons. `label` names the kind of button in error messages.
template <class Read>
auto read_button_rows(const nlohmann::json& object, const char* name, const std::string& label, Read read)
{
    std::vector<std::vector<std::invoke_result_t<Read&, const nlohmann::json&>>> out;
    const auto rows = object.find(name);
    if (rows == object.end() || rows->is_null())
        return out;
    if (!rows->is_array())
        throw field_error{std::string("Field \"") + name + "\" must be of type Array"};
    for (const auto& row : *rows) {
        if (!row.is_array())
            throw field_error{std::string("Field \"") + name + "\" must be an Array of Arrays"};
        auto& button_row = out.emplace_back();
        for (const auto& button : row) {
            try {
                button_row.push_back(read(button));
            }
            catch (const field_error& f) {
                throw field_error{"can't parse " + label + ": " + f.message};
            }
        }
    }
    return out;
}

telegram::entity read_entity(const nlohmann::json& object, bool allow_local)
{
    if (!object.is_object())
        throw field_error{"expected an Object"};
    telegram::entity out;
    out.offset = required_number(object, "offset");
    out.length = required_number(object, "length");
    out.type = required_text(object, "type");
    if (out.type == "text_link") {
        out.argument = required_text(object, "url");
        telegram::validate_link("entity URL", out.argument, allow_local);
    }
    else if (out.type == "pre")
        out.argument = optional_text(object, "language");
    else if (out.type == "custom_emoji")
        out.argument = required_text(object, "custom_emoji_id");
    else if (out.type == "text_mention")
        out.argument = required_text(required_object(object, "user"), "id");
    else if (out.type == "date_time") {
        out.argument = required_text(object, "unix_time");
        out.format = optional_text(object, "date_time_format");
    }
    else {
        static constexpr std::array plain{"bold", "italic", "underline", "strikethrough", "spoiler", "code",
            "blockquote", "expandable_blockquote"};
        static constexpr std::array detected_types{"mention", "hashtag", "cashtag", "bot_command", "url",
            "email", "phone_number", "bank_card_number"};
        if (std::ranges::find(detected_types, out.type) != detected_types.end())
            out.type.clear(); // Telegram finds these by itself
        else if (std::ranges::find(plain, out.type) == plain.end())
            throw field_error{"Unsupported type specified"};
    }
    return out;
}

} // namespace

telegram::markup read_markup(const telegram_arguments& input)
try {
    telegram::markup out;
    const auto object = require_valid_json(input.object("reply_markup"), "reply keyboard markup");
    if (object.is_null())
        return out;
    if (!object.is_object())
        throw field_error{"Object expected as reply markup"};
    telegram::reply_keyboard keyboard;
    keyboard.rows = read_button_rows(object, "keyboard", "keyboard button", read_keyboard_button);
    out.buttons = read_button_rows(object, "inline_keyboard", "inline keyboard button", read_inline_button);
    out.removes_keyboard = optional_flag(object, "remove_keyboard");
    keyboard.resize = optional_flag(object, "resize_keyboard");
    keyboard.one_time = optional_flag(object, "one_time_keyboard");
    keyboard.persistent = optional_flag(object, "is_persistent");
    keyboard.placeholder = optional_text(object, "input_field_placeholder");
    for (const auto* name : {"selective", "force_reply"})
        static_cast<void>(optional_flag(object, name)); // only validated; the sandbox does not show them
    if (!keyboard.rows.empty()) {
        out.keyboard = std::move(keyboard);
        out.buttons.clear();
    }
    return out;
}
catch (const field_error& f) {
    throw bad_input_error(f.message);
}

telegram::text read_formatted_text(const telegram_arguments& input, const std::string& name,
    const std::string& entities, bool allow_local, const std::string& mode_field)
{
    telegram::text out;
    out.plain = input.text(name);
    if (out.plain.size() > max_input_bytes)
        throw telegram::bad_request("text is too long");
    const auto mode = base::to_lower(input.text(mode_field));
    if (!out.plain.empty() && mode == "html") // provider's word
        return telegram::parse_html(out.plain);
    if (!out.plain.empty() && mode.starts_with("markdown"))
        throw unsupported_error("parse_mode " + input.text(mode_field));
    if (!out.plain.empty() && !mode.empty() && mode != "none") // provider's word
        throw telegram::bad_request("unsupported parse_mode");

    const auto list = input.object(entities);
    if (list.is_array())
        for (const auto& item : list) {
            try {
                auto e = read_entity(item, allow_local);
                if (!e.type.empty())
                    out.entities.push_back(std::move(e));
            }
            catch (const field_error& f) {
                throw telegram::bad_request("can't parse MessageEntity: " + f.message);
            }
        }
    return out;
}

std::vector<telegram::command> read_commands(const std::string& text)
{
    std::vector<telegram::command> out;
    if (text.empty())
        return out;
    const auto list = parse_json_argument(text, "commands");
    if (!list.is_array())
        throw telegram::bad_request("expected an Array of BotCommand");
    for (const auto& item : list) {
        try {
            if (!item.is_object())
                throw field_error{"expected an Object"};
            telegram::command command;
            command.name = required_text(item, "command");
            command.description = required_text(item, "description");
            if (command.name.starts_with('/'))
                command.name.erase(0, 1);
            const bool is_name = !command.name.empty() && command.name.size() <= 32 &&
                                 std::ranges::all_of(command.name, [](unsigned char ch) {
                                     return std::islower(ch) != 0 || std::isdigit(ch) != 0 || ch == '_';
                                 });
            if (!is_name)
                throw telegram::bad_request("BOT_COMMAND_INVALID");
            const auto length = telegram::measure_text(command.description)->code_points;
            if (length < 1 || length > 256)
                throw telegram::bad_request("BOT_COMMAND_DESCRIPTION_INVALID");
            out.push_back(std::move(command));
        }
        catch (const field_error& f) {
            throw telegram::bad_request("can't parse BotCommand: " + f.message);
        }
    }
    if (out.size() > 100)
        throw telegram::bad_request("BOT_COMMANDS_TOO_MUCH");
    return out;
}

std::string read_command_scope(const std::string& text)
try {
    if (text.empty())
        return "default";
    const auto object = parse_json_argument(text, "BotCommandScope");
    if (!object.is_object())
        throw field_error{"BotCommandScope must be an Object"};
    auto type = required_text(object, "type");
    static constexpr std::array global_scopes{
        "default", "all_private_chats", "all_group_chats", "all_chat_administrators"};
    if (std::ranges::find(global_scopes, type) != global_scopes.end())
        return type;
    if (type != "chat" && type != "chat_administrators" && type != "chat_member")
        throw field_error{"Unsupported type specified"};
    const auto chat = required_text(object, "chat_id");
    return type + ' ' + chat + (type == "chat_member" ? ' ' + required_text(object, "user_id") : "");
}
catch (const field_error& f) {
    throw telegram::bad_request("can't parse BotCommandScope: " + f.message);
}

telegram::menu_button read_menu_button(const std::string& text, bool allow_local)
try {
    telegram::menu_button out;
    if (text.empty())
        return out;
    const auto object = parse_json_argument(text, "menu button");
    if (!object.is_object())
        throw field_error{"MenuButton must be an Object"};
    out.type = required_text(object, "type");
    if (out.type == "web_app") {
        out.text = required_text(object, "text");
        out.url = required_text(required_object(object, "web_app"), "url");
        telegram::validate_web_app_url("menu button Web App URL", out.url, allow_local);
    }
    else if (out.type != "default" && out.type != "commands")
        throw field_error{"MenuButton has unsupported type"};
    return out;
}
catch (const field_error& f) {
    throw telegram::bad_request("can't parse menu button: " + f.message);
}

std::optional<std::vector<std::string>> read_update_types(const std::string& text)
{
    const auto list = nlohmann::json::parse(text, nullptr, false);
    if (!list.is_array())
        return std::nullopt;
    std::vector<std::string> out;
    for (const auto& type : list)
        if (type.is_string())
            out.push_back(type.get<std::string>());
    return out;
}

telegram::link_preview read_link_preview(const telegram_arguments& input)
try {
    if (!input.has("link_preview_options"))
        return {};
    const auto object = input.object("link_preview_options");
    if (!object.is_object())
        throw field_error{"Object expected as link preview options"};
    if (optional_flag(object, "is_disabled") || !object.contains("url"))
        return {};
    return {required_text(object, "url"), optional_flag(object, "prefer_large_media"),
        optional_flag(object, "show_above_text")};
}
catch (const field_error& f) {
    throw bad_input_error(f.message);
}

reply_target read_reply_target(const telegram_arguments& input)
try {
    reply_target out;
    constexpr std::int64_t max_value = 0x7FFFFFFF;
    if (!input.has("reply_parameters")) { // the older form of the arguments
        out.message = static_cast<std::int32_t>(input.integer("reply_to_message_id", 0, 0, max_value));
        out.may_be_gone = input.flag("allow_sending_without_reply");
        return out;
    }
    const auto object = parse_json_argument(input.text("reply_parameters"), "reply parameters");
    if (!object.is_object())
        throw field_error{"Object expected as reply parameters"};
    out.message = required_number(object, "message_id");
    out.may_be_gone = optional_flag(object, "allow_sending_without_reply");
    return out;
}
catch (const field_error& f) {
    throw bad_input_error(f.message);
}

} // namespace coursegate::sandbox
