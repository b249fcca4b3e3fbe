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
json bot_commands_json(const telegram::bot& b, const telegram::account& who)
{
    auto out = json::array();
    for (const auto& scope :
        {"chat " + std::to_string(who.id), std::string("all_private_chats"), std::string("default")})
        for (const auto& language : {who.language, std::string()}) {
            const auto known = b.commands.find({scope, language});
            if (known == b.commands.end())
                continue;
            for (const auto& c : known->second)
                out.push_back(json{{"command", c.name}, {"description", c.description}});
            return out;
        }
    return out;
}

json menu_button_json(const telegram::bot& b, std::int64_t chat)
{
    for (const auto id : {chat, std::int64_t(0)})
        if (const auto known = b.menu_buttons.find(id); known != b.menu_buttons.end())
            return telegram_json::menu_button_json(known->second);
    return telegram_json::menu_button_json({});
}

json reply_keyboard_json(const telegram::chat& c)
{
    if (!c.keyboard)
        return nullptr;
    auto rows = json::array();
    for (const auto& row : c.keyboard->rows) {
        auto line = json::array();
        for (const auto& k : row)
            line.push_back(json{{"text", k.text}, {"request_contact", k.requests_contact}});
        rows.push_back(std::move(line));
    }
    return {{"rows", rows}, {"placeholder", c.keyboard->placeholder}};
}

// The channels and groups that the person is in or has asked to join, and the public ones.
json visible_chats_json(world& w, const telegram::account& who, const telegram::bot& peer_bot)
{
    auto out = json::array();
    for (const auto& [id, c] : w.messenger.groups()) {
        const auto is = w.messenger.member_of(c, who.id);
        const bool has_asked = c.requests.contains(who.id);
        if (c.upgraded_to != 0 || (!is.is_in_chat() && !has_asked && c.username.empty()))
            continue;
        auto one = telegram_json(w.messenger).chat_json(id);
        one["status"] = has_asked ? "requested" : base::name_of(is.status);
        one["has_bot"] = w.messenger.member_of(c, peer_bot.id).is_administrator();
        out.push_back(std::move(one));
    }
    return out;
}

http::response show_chat(world& w, const http::request& r)
{
    const telegram_json renderer(w.messenger);
    const auto& who = require_person(w, query_number(r, "user").value_or(0));
    auto& peer_bot = require_bot(w, query_number(r, "bot"));
    const auto group_id = to_integer(r.query.get("chat").value_or(""));
    const auto& c = group_id ? require_group(w, *group_id) : w.messenger.ensure_private_chat(who, peer_bot);
    auto count = c.changes + peer_bot.changes;
    for (const auto& [id, group] : w.messenger.groups())
        count += group.changes;
    const auto changes = std::to_string(count);
    const bool may_read = !group_id || !c.username.empty() || w.messenger.member_of(c, who.id).is_in_chat();

    auto messages = json::array();
    const auto from = c.messages.size() - std::min(c.messages.size(), max_shown_messages);
    for (auto i = from; may_read && i < c.messages.size(); ++i)
        messages.push_back(renderer.message_json(c.messages[i], peer_bot));
    const auto* const p = w.messenger.last_press(who.id, peer_bot.id);
    auto bot = renderer.user_json(peer_bot.id);
    if (const auto name = peer_bot.about.find({"name", ""}); name != peer_bot.about.end())
        bot["first_name"] = name->second;
    const auto description = peer_bot.about.find({"description", ""});
    auto out = control_response(json{{"changes", changes}, {"chat", renderer.chat_json(c.id)}, {"bot", bot},
        {"description", description == peer_bot.about.end() ? "" : description->second},
        {"standing", base::name_of(w.messenger.member_of(c, peer_bot.id).status)},
        {"chats", visible_chats_json(w, who, peer_bot)}, {"messages", messages},
        {"keyboard", reply_keyboard_json(c)}, {"action", w.now() < c.action_until ? c.action : ""},
        {"commands", bot_commands_json(peer_bot, who)}, {"menu_button", menu_button_json(peer_bot, c.id)},
        {"press", p == nullptr ? json(nullptr) : json_of(*p)}});
    out.headers.set("ETag", changes);
    return out;
}

// A long poll: if `after` is the `changes` of an earlier response, waits for a further change, at most `wait` ms.
async::task<http::response> long_poll_chat(world& w, wait_registry& waiting, const http::request& r)
{
    const auto seen = r.query.get("after");
    const auto max_wait = to_integer(r.query.get("wait").value_or("")).value_or(max_wait_ms);
    const auto end =
        steady_clock::now() + std::chrono::milliseconds(std::clamp(max_wait, std::int64_t(0), max_wait_ms));
    while (true) {
        auto out = with_error_handling([&] { return show_chat(w, r); });
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
        if (!seen || out.headers.get("ETag") != seen || left.count() <= 0)
            co_return out;
        const auto how = co_await waiting.wait(left, changes_key);
        if (how == wait_registry::outcome::stopped)
            co_return out;
    }
}

http::response serve_chat_file(world& w, const http::request& r)
{
    const auto f = w.messenger.find_file(r.path_parameters.at("file"));
    if (!f)
        throw not_found_error("file", "no such file");
    auto out = http::response::text(200, f->bytes, f->is_photo() ? f->type : "application/octet-stream");
    if (!f->is_photo())
        out.headers.set("Content-Disposition", "attachment");
    return out;
}

} // namespace

std::vector<http::route> phone_routes(world& w, wait_registry& waiting)
{
    w.messenger.on_change = [&waiting] { waiting.notify(changes_key); };
    auto out = control_routes(w, {{"GET", "telegram/files/{file}", serve_chat_file}});
    out.push_back({"GET", "/control/telegram/chat",
        [&w, &waiting](http::request& r) { return long_poll_chat(w, waiting, r); }});
    return out;
}

} // namespace coursegate::sandbox
