// User actions in Telegram's channels and groups: an owner manages the chat, and a visitor joins or leaves.
#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"
#include "handlers/control/routes.hpp"
#include "handlers/control/telegram_helpers.hpp"
#include "handlers/images/placeholder_image.hpp"
#include "handlers/telegram/object_json.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::int64_t number_in_path(const http::request& r, const std::string& name)
{
    return to_integer(r.path_parameters.at(name)).value_or(0);
}

telegram::chat& chat_in_path(world& w, const http::request& r)
{
    return require_group(w, number_in_path(r, "chat"));
}

// Turns a Telegram error in a user's action into a 409.
template <auto call>
http::response catch_telegram_errors(world& w, const http::request& r)
try {
    return call(w, r);
}
catch (const telegram::api_error& why) {
    throw conflict_error("chat", why.what());
}

json chat_details_json(world& w, const telegram::chat& c)
{
    const telegram_json renderer(w.messenger);
    auto out = renderer.chat_json(c.id);
    out["owner"] = c.owner;
    out["members"] = out["requests"] = out["links"] = out["messages"] = json::array();
    for (const auto& [id, m] : c.members)
        out["members"].push_back(renderer.member_json(c.id, id, w.messenger.member_of(c, id)));
    for (const auto& [id, request] : c.requests)
        out["requests"].push_back(id);
    for (const auto& link : c.links)
        out["links"].push_back(renderer.invite_link_json(link, link.creator));
    for (const auto& m : c.messages) {
        auto one = renderer.message_json(m, require_bot(w, std::nullopt));
        one["author"] = m.from; // a channel post does not name its author
        out["messages"].push_back(std::move(one));
    }
    return out;
}

http::response list_chats(world& w, const http::request&)
{
    auto out = json::array();
    for (const auto& [id, c] : w.messenger.groups())
        out.push_back(telegram_json(w.messenger).chat_json(id));
    return control_response(json{{"chats", out}});
}

http::response show_chat_details(world& w, const http::request& r)
{
    return control_response(chat_details_json(w, chat_in_path(w, r)));
}

void check_username(world& w, const std::string& name, telegram::chat_kind kind, const telegram::chat* own)
{
    if (!name.empty() && kind == telegram::chat_kind::group)
        throw conflict_error("username", "a group must become a supergroup first");
    if (const auto* const holder = w.messenger.find_group("@" + name); holder != nullptr && holder != own)
        throw conflict_error("username", "this name is used by another chat");
}

http::response create_chat(world& w, const http::request& r)
{
    using enum telegram::chat_kind;
    fields f(r.body);
    const auto& owner = require_person(w, f);
    const auto title = f.required_text("title");
    const auto type = f.one_of("kind", {"channel", "group", "supergroup"}).value_or("channel");
    const auto username = f.text("username").value_or("");
    const auto people = f.integers("people");
    const auto wanted_id = f.integer("id", -(1LL << 52), -1).value_or(0);
    f.reject_unknown();
    if (w.messenger.find_group(wanted_id) != nullptr)
        throw conflict_error("id", "chat already exists");
    const auto kind = type == "channel" ? channel : type == "group" ? group : supergroup;
    check_username(w, username, kind, nullptr);
    for (const auto id : people)
        require_person(w, id);
    auto& c = w.messenger.add_chat(kind, title, owner.id, wanted_id);
    c.username = username;
    for (const auto id : people)
        c.members.try_emplace(id, telegram::member{telegram::member_status::member});
    return control_response(telegram_json(w.messenger).chat_json(c.id), 201);
}

// Bots are notified of a new title, but not of a new username.
http::response update_chat(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    fields f(r.body);
    const auto title = f.text("title");
    const auto username = f.text("username").value_or(c.username);
    f.reject_unknown();
    check_username(w, username, c.kind, &c);
    c.username = username;
    if (title && *title != c.title)
        w.messenger.rename_chat(c, *title);
    return control_response(telegram_json(w.messenger).chat_json(c.id));
}

http::response put_member(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    const auto who = number_in_path(r, "user");
    if (w.find_telegram_account(who) == nullptr)
        throw not_found_error("user", "unknown Telegram ID");
    fields f(r.body);
    const auto by = require_person(w, f.integer("by", 1, any_id).value_or(c.owner)).id;
    using enum telegram::member_status;
    telegram::member is{
        f.required_choice<telegram::member_status>("status", {administrator, member, left, kicked})};
    for (const auto& right : f.texts("permissions")) {
        if (is.status != administrator || std::ranges::count(telegram::all_rights, right) == 0)
            throw bad_field("permissions", "must be administrator rights, such as invite_users");
        is.rights.insert(right);
    }
    f.reject_unknown();
    if (who == c.owner)
        throw conflict_error("user", "the status of the owner cannot be changed");
    if (!w.messenger.member_of(c, by).is_administrator() && (by != who || is.status != left))
        throw conflict_error("by", "is not an administrator");
    if (by != who || w.messenger.member_of(c, who).is_in_chat()) // leaving ends no ban
        w.messenger.set_member(c, who, is, by);
    return control_response(telegram_json(w.messenger).member_json(c.id, who, w.messenger.member_of(c, who)));
}

telegram::chat& chat_by_link(world& w, const std::string& link)
{
    auto* const c = w.messenger.find_chat_by_link(link);
    if (c == nullptr)
        throw not_found_error("link", "no chat has this link");
    return *c;
}

// What a person sees of a link before joining.
http::response preview_invite_link(world& w, const http::request& r)
{
    const auto url = r.query.get("link").value_or("");
    auto& c = chat_by_link(w, url);
    auto out = telegram_json(w.messenger).chat_json(c.id);
    const auto* const link = c.find_link(url);
    out["creates_join_request"] = link != nullptr && link->creates_join_request;
    return control_response(out);
}

http::response join_chat(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    const auto link = f.required_text("link");
    f.reject_unknown();
    auto& c = chat_by_link(w, link);
    return control_response(json{{"chat", c.id}, {"outcome", w.messenger.join_by_link(c, who, link)}});
}

http::response resolve_request_as_user(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    fields f(r.body);
    const auto is_approved = f.flag("approve").value_or(true);
    f.reject_unknown();
    w.messenger.resolve_join_request(c, c.owner, number_in_path(r, "user"), is_approved);
    return control_response(json{{"approved", is_approved}});
}

http::response create_link_as_user(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    fields f(r.body);
    telegram::invite_link link;
    link.url = absolute_url(r, "");
    link.creator = f.integer("by", 1, any_id).value_or(c.owner);
    link.creates_join_request = f.flag("creates_join_request").value_or(false);
    const auto wanted = f.text("link");
    f.reject_unknown();
    if (wanted && wanted->find("/+") == std::string::npos)
        throw bad_field("link", "must be an invite link");
    const auto& made = w.messenger.add_invite_link(c, link);
    c.links.back().url = wanted.value_or(made.url);
    return control_response(telegram_json(w.messenger).invite_link_json(made, made.creator), 201);
}

http::response revoke_link_as_user(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    fields f(r.body);
    const auto link = f.required_text("link");
    f.reject_unknown();
    return control_response(
        telegram_json(w.messenger).invite_link_json(w.messenger.revoke_link(c, c.owner, link), c.owner));
}

http::response post_as_user(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    fields f(r.body);
    const auto text = f.required_text("text");
    f.reject_unknown();
    return control_response(
        json{{"message_id", w.messenger.send_user_message(c, require_person(w, c.owner), text).id}}, 201);
}

http::response delete_post_as_user(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    const auto id = number_in_path(r, "post");
    if (std::ranges::count(c.messages, id, &telegram::message::id) == 0)
        throw not_found_error("post", "no such post");
    w.messenger.erase_message(c, static_cast<std::int32_t>(id));
    return control_response(json{{"deleted", id}});
}

// Moves the chat's posts and requests into the past, so that a test need not wait.
http::response backdate_chat(world& w, const http::request& r)
{
    auto& c = chat_in_path(w, r);
    fields f(r.body);
    const std::chrono::seconds by(f.required_integer("seconds", 1, 100'000'000));
    f.reject_unknown();
    for (auto& m : c.messages)
        m.at -= by;
    for (auto& [id, request] : c.requests)
        request.at -= by;
    return control_response(json{{"seconds", by.count()}});
}

} // namespace

std::vector<http::route> chat_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "telegram/chats", list_chats},
        {"POST", "telegram/chats", create_chat},
        {"GET", "telegram/chats/{chat}", show_chat_details},
        {"PUT", "telegram/chats/{chat}", update_chat},
        {"PUT", "telegram/chats/{chat}/members/{user}", put_member},
        {"POST", "telegram/chats/{chat}/requests/{user}", catch_telegram_errors<resolve_request_as_user>},
        {"POST", "telegram/chats/{chat}/links", catch_telegram_errors<create_link_as_user>},
        {"POST", "telegram/chats/{chat}/revoke", catch_telegram_errors<revoke_link_as_user>},
        {"POST", "telegram/chats/{chat}/posts", catch_telegram_errors<post_as_user>},
        {"DELETE", "telegram/chats/{chat}/posts/{post}", delete_post_as_user},
        {"POST", "telegram/chats/{chat}/age", backdate_chat},
        {"GET", "telegram/join", preview_invite_link},
        {"POST", "telegram/join", join_chat},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
