// What a person sees on Telegram: a chat, as the page /phone shows it.
#include "domain/string_helpers.hpp"
#include "handlers/control/routes.hpp"
#include "handlers/control/telegram_helpers.hpp"
#include "handlers/telegram/object_json.hpp"

#include <algorithm>
#include <chrono>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

using std::chrono::steady_clock;

constexpr auto* changes_key = "phones";      // the key on which pages that show a chat wait
constexpr std::int64_t max_wait_ms = 25'000; // ms
constexpr std::size_t max_shown_messages = 200;

// The commands of the narrowest scope that has any, preferring the person's language.
json bot_commands_json(const telegram::bot& bot, const telegram::account& user)
{
    auto out = json::array();
    for (const auto& scope :
        {"chat " + std::to_string(user.id), std::string("all_private_chats"), std::string("default")})
        for (const auto& language : {user.language, std::string()}) {
            const auto known = bot.commands.find({scope, language});
            if (known == bot.commands.end())
                continue;
            for (const auto& c : known->second)
                out.push_back(json{{"command", c.name}, {"description", c.description}});
            return out;
        }
    return out;
}

json menu_button_json(const telegram::bot& bot, std::int64_t chat)
{
    for (const auto id : {chat, std::int64_t(0)})
        if (const auto known = bot.menu_buttons.find(id); known != bot.menu_buttons.end())
            return telegram_json::menu_button_json(known->second);
    return telegram_json::menu_button_json({});
}

json reply_keyboard_json(const telegram::chat& chat)
{
    if (!chat.keyboard)
        return nullptr;
    auto rows = json::array();
    for (const auto& row : chat.keyboard->rows) {
        auto line = json::array();
        for (const auto& k : row)
            line.push_back(json{{"text", k.text}, {"request_contact", k.requests_contact}});
        rows.push_back(std::move(line));
    }
    return {{"rows", rows}, {"placeholder", chat.keyboard->placeholder}};
}

// The channels and groups that the person is in or has asked to join, and the public ones.
json visible_chats_json(world& state, const telegram::account& user, const telegram::bot& peer_bot)
{
    auto out = json::array();
    for (const auto& [id, group] : state.messenger.groups()) {
        const auto membership = state.messenger.member_of(group, user.id);
        const bool has_requested = group.requests.contains(user.id);
        if (group.upgraded_to != 0 || (!membership.is_in_chat() && !has_requested && group.username.empty()))
            continue;
        auto item = telegram_json(state.messenger).chat_json(id);
        item["status"] = has_requested ? "requested" : base::name_of(membership.status);
        item["has_bot"] = state.messenger.member_of(group, peer_bot.id).is_administrator();
        out.push_back(std::move(item));
    }
    return out;
}

http::response show_chat(world& state, const http::request& request)
{
    const telegram_json renderer(state.messenger);
    const auto& user = require_person(state, query_number(request, "user").value_or(0));
    auto& peer_bot = require_bot(state, query_number(request, "bot"));
    const auto group_id = to_integer(request.query.get("chat").value_or(""));
    const auto& chat =
        group_id ? require_group(state, *group_id) : state.messenger.ensure_private_chat(user, peer_bot);
    auto count = chat.changes + peer_bot.changes;
    for (const auto& [id, group] : state.messenger.groups())
        count += group.changes;
    const auto changes = std::to_string(count);
    const bool may_read =
        !group_id || !chat.username.empty() || state.messenger.member_of(chat, user.id).is_in_chat();

    auto messages = json::array();
    const auto from = chat.messages.size() - std::min(chat.messages.size(), max_shown_messages);
    for (auto i = from; may_read && i < chat.messages.size(); ++i)
        messages.push_back(renderer.message_json(chat.messages[i], peer_bot));
    const auto* const press = state.messenger.last_press(user.id, peer_bot.id);
    auto bot = renderer.user_json(peer_bot.id);
    if (const auto name = peer_bot.profile_texts.find({"name", ""}); name != peer_bot.profile_texts.end())
        bot["first_name"] = name->second;
    const auto description = peer_bot.profile_texts.find({"description", ""});
    auto out = control_response(json{{"changes", changes}, {"chat", renderer.chat_json(chat.id)},
        {"bot", bot}, {"description", description == peer_bot.profile_texts.end() ? "" : description->second},
        {"bot_status", base::name_of(state.messenger.member_of(chat, peer_bot.id).status)},
        {"chats", visible_chats_json(state, user, peer_bot)}, {"messages", messages},
        {"keyboard", reply_keyboard_json(chat)},
        {"action", state.now() < chat.action_until ? chat.action : ""},
        {"commands", bot_commands_json(peer_bot, user)}, {"menu_button", menu_button_json(peer_bot, chat.id)},
        {"press", press == nullptr ? json(nullptr) : json_of(*press)}});
    out.headers.set("ETag", changes);
    return out;
}

// A long poll: if `after` is the `changes` of an earlier response, waits for a further change, at most `wait` ms.
async::task<http::response> long_poll_chat(world& state, wait_registry& waiting, const http::request& request)
{
    const auto seen_revision = request.query.get("after");
    const auto max_wait = to_integer(request.query.get("wait").value_or("")).value_or(max_wait_ms);
    const auto end =
        steady_clock::now() + std::chrono::milliseconds(std::clamp(max_wait, std::int64_t(0), max_wait_ms));
    while (true) {
        auto out = with_error_handling([&] { return show_chat(state, request); });
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
        if (!seen_revision || out.headers.get("ETag") != seen_revision || left.count() <= 0)
            co_return out;
        const auto outcome = co_await waiting.wait(left, changes_key);
        if (outcome == wait_registry::outcome::stopped)
            co_return out;
    }
}

http::response serve_chat_file(world& state, const http::request& request)
{
    const auto file = state.messenger.find_file(request.path_parameters.at("file"));
    if (!file)
        throw not_found_error("file", "no such file");
    auto out =
        http::response::text(200, file->bytes, file->is_photo() ? file->type : "application/octet-stream");
    if (!file->is_photo())
        out.headers.set("Content-Disposition", "attachment");
    return out;
}

} // namespace

std::vector<http::route> phone_routes(world& state, wait_registry& waiting)
{
    state.messenger.on_change = [&waiting] { waiting.notify(changes_key); };
    auto out = control_routes(state, {{"GET", "telegram/files/{file}", serve_chat_file}});
    out.push_back({"GET", "/control/telegram/chat",
        [&state, &waiting](http::request& request) { return long_poll_chat(state, waiting, request); }});
    return out;
}

} // namespace coursegate::sandbox
