// A bot's profile: identity, commands, names and menu buttons.
#include "handlers/telegram/methods.hpp"

#include "domain/telegram/api_error.hpp"
#include "handlers/telegram/input_object_parsing.hpp"
#include "handlers/telegram/object_json.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using telegram::bad_request;

namespace {

using telegram::bot;
using arguments = telegram_arguments;
using access = telegram::messenger::access;

constexpr std::chrono::minutes ten_minutes{10};

json get_me(world& state, bot& caller, const arguments&)
{
    auto out = telegram_json(state.messenger).user_json(caller.id);
    out["can_join_groups"] = true;
    out["can_read_all_group_messages"] = caller.reads_groups;
    for (const auto* unsupported : {"supports_inline_queries", "can_connect_to_business", "has_main_web_app"})
        out[unsupported] = false;
    return out;
}

json confirm_profile_change(world& state, bot& caller)
{
    state.messenger.profile_changed(caller);
    return true;
}

json set_commands(world& state, bot& caller, const arguments& input)
{
    auto commands = read_commands(input.text("commands"));
    const auto scope = read_command_scope(input.text("scope"));
    caller.commands[{scope, input.text("language_code")}] = std::move(commands);
    return confirm_profile_change(state, caller);
}

json get_commands(world&, bot& caller, const arguments& input)
{
    auto out = json::array();
    const auto known =
        caller.commands.find({read_command_scope(input.text("scope")), input.text("language_code")});
    if (known != caller.commands.end())
        for (const auto& c : known->second)
            out.push_back({{"command", c.name}, {"description", c.description}});
    return out;
}

json delete_commands(world& state, bot& caller, const arguments& input)
{
    caller.commands.erase({read_command_scope(input.text("scope")), input.text("language_code")});
    return confirm_profile_change(state, caller);
}

// Name and descriptions: each is one field with its own length limit.
template <int max_length>
json set_profile_text(world& state, bot& caller, const arguments& input, const std::string& field)
{
    const auto value = input.text(field);
    if (telegram::measure_text(value)->code_points > max_length)
        throw bad_request(field + " is too long");
    caller.profile_texts[{field, input.text("language_code")}] = value;
    return confirm_profile_change(state, caller);
}

json get_profile_text(world& state, bot& caller, const arguments& input, const std::string& field)
{
    auto known = caller.profile_texts.find({field, input.text("language_code")});
    if (known == caller.profile_texts.end())
        known = caller.profile_texts.find({field, ""});
    const auto fallback = field == "name" ? state.messenger.find_account(caller.id)->first_name : "";
    return {{field, known == caller.profile_texts.end() ? fallback : known->second}};
}

json set_name(world& state, bot& caller, const arguments& input)
{
    return set_profile_text<64>(state, caller, input, "name");
}
json get_name(world& state, bot& caller, const arguments& input)
{
    return get_profile_text(state, caller, input, "name");
}
json set_description(world& state, bot& caller, const arguments& input)
{
    return set_profile_text<512>(state, caller, input, "description");
}
json get_description(world& state, bot& caller, const arguments& input)
{
    return get_profile_text(state, caller, input, "description");
}
json set_short_description(world& state, bot& caller, const arguments& input)
{
    return set_profile_text<120>(state, caller, input, "short_description");
}

json get_short_description(world& state, bot& caller, const arguments& input)
{
    return get_profile_text(state, caller, input, "short_description");
}

std::int64_t menu_chat_id(world& state, bot& caller, const arguments& input)
{
    return input.has("chat_id")
               ? state.messenger.require_chat_access(caller, input.text("chat_id"), access::read).id
               : 0;
}

json set_menu_button(world& state, bot& caller, const arguments& input)
{
    auto button = read_menu_button(input.text("menu_button"), state.settings.telegram_local);
    const auto chat = menu_chat_id(state, caller, input);
    caller.menu_buttons[chat] = std::move(button);
    return confirm_profile_change(state, caller);
}

json get_menu_button(world& state, bot& caller, const arguments& input)
{
    auto known = caller.menu_buttons.find(menu_chat_id(state, caller, input));
    if (known == caller.menu_buttons.end())
        known = caller.menu_buttons.find(0);
    return telegram_json::menu_button_json(
        known == caller.menu_buttons.end() ? telegram::menu_button() : known->second);
}

// A bot logs out to move to its own server; this server then refuses it for a while.
json log_out(world& state, bot& caller, const arguments&)
{
    caller.updates.clear();
    caller.logged_out_until = state.now() + ten_minutes;
    return true;
}

json close_bot_instance(world& state, bot& caller, const arguments&)
{
    const auto left =
        std::chrono::ceil<std::chrono::seconds>(*caller.awake_since + ten_minutes - state.now());
    if (left.count() > 0)
        throw telegram::too_many_requests(static_cast<int>(left.count()));
    caller.awake_since.reset();
    return true;
}

} // namespace

const bot_methods& profile_methods()
{
    static const bot_methods all{
        {"getme", get_me},
        {"logout", log_out},
        {"close", close_bot_instance},
        {"setmycommands", set_commands},
        {"getmycommands", get_commands},
        {"deletemycommands", delete_commands},
        {"setchatmenubutton", set_menu_button},
        {"getchatmenubutton", get_menu_button},
        {"setmyname", set_name},
        {"getmyname", get_name},
        {"setmydescription", set_description},
        {"getmydescription", get_description},
        {"setmyshortdescription", set_short_description},
        {"getmyshortdescription", get_short_description},
    };
    return all;
}

} // namespace coursegate::sandbox
