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
    std::string why;
};

// Telegram begins its sentences in lower case, but leaves its codes alone.
telegram::api_error bad_input_error(std::string why)
{
    const auto second = why.size() > 1 ? static_cast<unsigned char>(why[1]) : ' ';
    if (second != '_' && std::isupper(second) == 0)
        why[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(why[0])));
    return telegram::bad_request(why);
}

telegram::api_error unsupported_error(const std::string& what)
{
    return telegram::bad_request("the sandbox does not support " + what);
}

nlohmann::json require_valid_json(nlohmann::json out, const char* what)
{
    if (out.is_discarded())
        throw bad_input_error(std::string("can't parse ") + what + " JSON object");
    return out;
}

nlohmann::json parse_json_argument(const std::string& text, const char* what)
{
    return require_valid_json(nlohmann::json::parse(text, nullptr, false), what);
}

const nlohmann::json& required_field(const nlohmann::json& o, const char* name)
{
    const auto at = o.find(name);
    if (at == o.end())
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

std::string required_text(const nlohmann::json& o, const char* name)
{
    return text_of(required_field(o, name), name);
}

std::string optional_text(const nlohmann::json& o, const char* name)
{
    const auto at = o.find(name);
    return at == o.end() || at->is_null() ? std::string() : text_of(*at, name);
}

const nlohmann::json& required_object(const nlohmann::json& o, const char* name)
{
    const auto& out = required_field(o, name);
    if (!out.is_object())
        throw field_error{std::string("Field \"") + name + "\" must be of type Object"};
    return out;
}

bool optional_flag(const nlohmann::json& o, const char* name)
{
    const auto at = o.find(name);
    if (at == o.end() || at->is_null())
        return false;
    if (!at->is_boolean())
        throw field_error{std::string("Field \"") + name + "\" must be of type Boolean"};
    return at->get<bool>();
}

int required_number(const nlohmann::json& o, const char* name)
{
    const auto& value = required_field(o, name);
    if (!value.is_number_integer())
        throw field_error{std::string("Field \"") + name + "\" must be of type Number"};
    return static_cast<int>(
        std::clamp<std::int64_t>(value.get<std::int64_t>(), -1'000'000'000, 1'000'000'000));
}

telegram::inline_button read_inline_button(const nlohmann::json& o)
{
    if (!o.is_object())
        throw field_error{"InlineKeyboardButton must be an Object"};
    telegram::inline_button out;
    out.text = required_text(o, "text");
    out.style = optional_text(o, "style");
    for (const auto* name : {"url", "callback_data"}) {
        out.action = name;
        out.value = optional_text(o, name);
        if (!out.value.empty())
            return out;
    }
    if (optional_flag(o, "pay")) {
        out.action = "pay";
        return out;
    }
    if (o.contains("callback_game"))
        throw telegram::bad_request("BUTTON_TYPE_INVALID"); // there is no game
    for (const auto* name :
        {"switch_inline_query", "switch_inline_query_chosen_chat", "switch_inline_query_current_chat"})
        if (o.contains(name))
            throw unsupported_error(std::string("buttons with ") + name);
    for (const auto* name : {"login_url", "web_app", "copy_text"}) {
        if (!o.contains(name))
            continue;
        out.action = name;
        out.value = required_text(required_object(o, name), out.action == "copy_text" ? "text" : "url");
        return out;
    }
    throw field_error{"Text buttons are unallowed in the inline keyboard"};
}

telegram::key read_keyboard_button(const nlohmann::json& o)
{
    telegram::key out;
    if (o.is_string()) {
        out.text = o.get<std::string>();
        return out;
    }
    if (!o.is_object())
        throw field_error{"KeyboardButton must be a String or an Object"};
    out.text = required_text(o, "text");
    out.requests_contact = optional_flag(o, "request_contact");
    for (const auto* name : {"request_location", "request_poll", "request_users", "request_chat", "web_app"})
        if (o.contains(name) && o[name] != false)
            throw unsupported_error(std::string("keyboard buttons with ") + name);
    return out;
}

// Reads rows of buttons. `what` names the kind of button in error messages.
template <class Read>
auto read_button_rows(const nlohmann::json& o, const char* name, const std::string& what, Read read)
{
    std::vector<std::vector<std::invoke_result_t<Read&, const nlohmann::json&>>> out;
    const auto rows = o.find(name);
    if (rows == o.end() || rows->is_null())
        return out;
    if (!rows->is_array())
        throw field_error{std::string("Field \"") + name + "\" must be of type Array"};
    for (const auto& row : *rows) {
        if (!row.is_array())
            throw field_error{std::string("Field \"") + name + "\" must be an Array of Arrays"};
        auto& to = out.emplace_back();
        for (const auto& button : row) {
            try {
                to.push_back(read(button));
            }
            catch (const field_error& f) {
                throw field_error{"can't parse " + what + ": " + f.why};
            }
        }
    }
    return out;
}

telegram::entity read_entity(const nlohmann::json& o, bool allow_local)
{
    if (!o.is_object())
        throw field_error{"expected an Object"};
    telegram::entity out;
    out.offset = required_number(o, "offset");
    out.length = required_number(o, "length");
    out.type = required_text(o, "type");
    if (out.type == "text_link") {
        out.about = required_text(o, "url");
        telegram::validate_link("entity URL", out.about, allow_local);
    }
    else if (out.type == "pre")
        out.about = optional_text(o, "language");
    else if (out.type == "custom_emoji")
        out.about = required_text(o, "custom_emoji_id");
    else if (out.type == "text_mention")
        out.about = required_text(required_object(o, "user"), "id");
    else if (out.type == "date_time") {
        out.about = required_text(o, "unix_time");
        out.format = optional_text(o, "date_time_format");
    }
    else {
        static constexpr std::array plain{"bold", "italic", "underline", "strikethrough", "spoiler", "code",
            "blockquote", "expandable_blockquote"};
        static constexpr std::array found{"mention", "hashtag", "cashtag", "bot_command", "url", "email",
            "phone_number", "bank_card_number"};
        if (std::ranges::find(found, out.type) != found.end())
            out.type.clear(); // Telegram finds these by itself
        else if (std::ranges::find(plain, out.type) == plain.end())
            throw field_error{"Unsupported type specified"};
    }
    return out;
}

} // namespace

telegram::markup read_markup(const telegram_arguments& a)
try {
    telegram::markup out;
    const auto o = require_valid_json(a.object("reply_markup"), "reply keyboard markup");
    if (o.is_null())
        return out;
    if (!o.is_object())
        throw field_error{"Object expected as reply markup"};
    telegram::reply_keyboard keyboard;
    keyboard.rows = read_button_rows(o, "keyboard", "keyboard button", read_keyboard_button);
    out.buttons = read_button_rows(o, "inline_keyboard", "inline keyboard button", read_inline_button);
    out.removes_keyboard = optional_flag(o, "remove_keyboard");
    keyboard.resize = optional_flag(o, "resize_keyboard");
    keyboard.one_time = optional_flag(o, "one_time_keyboard");
    keyboard.persistent = optional_flag(o, "is_persistent");
    keyboard.placeholder = optional_text(o, "input_field_placeholder");
    for (const auto* name : {"selective", "force_reply"})
        static_cast<void>(optional_flag(o, name)); // only validated; the sandbox does not show them
    if (!keyboard.rows.empty()) {
        out.keyboard = std::move(keyboard);
        out.buttons.clear();
    }
    return out;
}
catch (const field_error& f) {
    throw bad_input_error(f.why);
}

telegram::text read_formatted_text(const telegram_arguments& a, const std::string& name,
    const std::string& entities, bool allow_local, const std::string& mode_field)
{
    telegram::text out;
    out.plain = a.text(name);
    if (out.plain.size() > max_input_bytes)
        throw telegram::bad_request("text is too long");
    const auto mode = base::to_lower(a.text(mode_field));
    if (!out.plain.empty() && mode == "html")
        return telegram::parse_html(out.plain);
    if (!out.plain.empty() && mode.starts_with("markdown"))
        throw unsupported_error("parse_mode " + a.text(mode_field));
    if (!out.plain.empty() && !mode.empty() && mode != "none")
        throw telegram::bad_request("unsupported parse_mode");

    const auto list = a.object(entities);
    if (list.is_array())
        for (const auto& item : list) {
            try {
                auto e = read_entity(item, allow_local);
                if (!e.type.empty())
                    out.entities.push_back(std::move(e));
            }
            catch (const field_error& f) {
                throw telegram::bad_request("can't parse MessageEntity: " + f.why);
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
            telegram::command c;
            c.name = required_text(item, "command");
            c.description = required_text(item, "description");
            if (c.name.starts_with('/'))
                c.name.erase(0, 1);
            const bool is_name =
                !c.name.empty() && c.name.size() <= 32 && std::ranges::all_of(c.name, [](unsigned char ch) {
                    return std::islower(ch) != 0 || std::isdigit(ch) != 0 || ch == '_';
                });
            if (!is_name)
                throw telegram::bad_request("BOT_COMMAND_INVALID");
            const auto length = telegram::measure_text(c.description)->code_points;
            if (length < 1 || length > 256)
                throw telegram::bad_request("BOT_COMMAND_DESCRIPTION_INVALID");
            out.push_back(std::move(c));
        }
        catch (const field_error& f) {
            throw telegram::bad_request("can't parse BotCommand: " + f.why);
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
    const auto o = parse_json_argument(text, "BotCommandScope");
    if (!o.is_object())
        throw field_error{"BotCommandScope must be an Object"};
    auto type = required_text(o, "type");
    static constexpr std::array everywhere{
        "default", "all_private_chats", "all_group_chats", "all_chat_administrators"};
    if (std::ranges::find(everywhere, type) != everywhere.end())
        return type;
    if (type != "chat" && type != "chat_administrators" && type != "chat_member")
        throw field_error{"Unsupported type specified"};
    const auto chat = required_text(o, "chat_id");
    return type + ' ' + chat + (type == "chat_member" ? ' ' + required_text(o, "user_id") : "");
}
catch (const field_error& f) {
    throw telegram::bad_request("can't parse BotCommandScope: " + f.why);
}

telegram::menu_button read_menu_button(const std::string& text, bool allow_local)
try {
    telegram::menu_button out;
    if (text.empty())
        return out;
    const auto o = parse_json_argument(text, "menu button");
    if (!o.is_object())
        throw field_error{"MenuButton must be an Object"};
    out.type = required_text(o, "type");
    if (out.type == "web_app") {
        out.text = required_text(o, "text");
        out.url = required_text(required_object(o, "web_app"), "url");
        telegram::validate_web_app_url("menu button Web App URL", out.url, allow_local);
    }
    else if (out.type != "default" && out.type != "commands")
        throw field_error{"MenuButton has unsupported type"};
    return out;
}
catch (const field_error& f) {
    throw telegram::bad_request("can't parse menu button: " + f.why);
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

telegram::link_preview read_link_preview(const telegram_arguments& a)
try {
    if (!a.has("link_preview_options"))
        return {};
    const auto o = a.object("link_preview_options");
    if (!o.is_object())
        throw field_error{"Object expected as link preview options"};
    if (optional_flag(o, "is_disabled") || !o.contains("url"))
        return {};
    return {
        required_text(o, "url"), optional_flag(o, "prefer_large_media"), optional_flag(o, "show_above_text")};
}
catch (const field_error& f) {
    throw bad_input_error(f.why);
}

reply_target read_reply_target(const telegram_arguments& a)
try {
    reply_target out;
    constexpr std::int64_t max_value = 0x7FFFFFFF;
    if (!a.has("reply_parameters")) { // the older form of the arguments
        out.message = static_cast<std::int32_t>(a.integer("reply_to_message_id", 0, 0, max_value));
        out.may_be_gone = a.flag("allow_sending_without_reply");
        return out;
    }
    const auto o = parse_json_argument(a.text("reply_parameters"), "reply parameters");
    if (!o.is_object())
        throw field_error{"Object expected as reply parameters"};
    out.message = required_number(o, "message_id");
    out.may_be_gone = optional_flag(o, "allow_sending_without_reply");
    return out;
}
catch (const field_error& f) {
    throw bad_input_error(f.why);
}

} // namespace coursegate::sandbox
