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

std::int64_t number_in_path(const http::request& request, const std::string& name)
{
    return to_integer(request.path_parameters.at(name)).value_or(0);
}

telegram::chat& chat_in_path(world& state, const http::request& request)
{
    return require_group(state, number_in_path(request, "chat"));
}

// Turns a Telegram error in a user's action into a 409.
template <auto call>
http::response catch_telegram_errors(world& state, const http::request& request)
try {
    return call(state, request);
}
catch (const telegram::api_error& error) {
    throw conflict_error("chat", error.what());
}

json chat_details_json(world& state, const telegram::chat& chat)
{
    const telegram_json renderer(state.messenger);
    auto out = renderer.chat_json(chat.id);
    out["owner"] = chat.owner;
    out["members"] = out["requests"] = out["links"] = out["messages"] = json::array();
    for (const auto& [id, m] : chat.members)
        out["members"].push_back(renderer.member_json(chat.id, id, state.messenger.member_of(chat, id)));
    for (const auto& [id, request] : chat.requests)
        out["requests"].push_back(id);
    for (const auto& link : chat.links)
        out["links"].push_back(renderer.invite_link_json(link, link.creator));
    for (const auto& m : chat.messages) {
        auto item = renderer.message_json(m, require_bot(state, std::nullopt));
        item["author"] = m.from; // a channel post does not name its author
        out["messages"].push_back(std::move(item));
    }
    return out;
}

http::response list_chats(world& state, const http::request&)
{
    auto out = json::array();
    for (const auto& [id, c] : state.messenger.groups())
        out.push_back(telegram_json(state.messenger).chat_json(id));
    return control_response(json{{"chats", out}});
}

http::response show_chat_details(world& state, const http::request& request)
{
    return control_response(chat_details_json(state, chat_in_path(state, request)));
}

void check_username(
    world& state, const std::string& name, telegram::chat_kind kind, const telegram::chat* renamed_chat)
{
    if (!name.empty() && kind == telegram::chat_kind::group)
        throw conflict_error("username", "a group must become a supergroup first");
    if (const auto* const holder = state.messenger.find_group("@" + name);
        holder != nullptr && holder != renamed_chat)
        throw conflict_error("username", "this name is used by another chat");
}

http::response create_chat(world& state, const http::request& request)
{
    using enum telegram::chat_kind;
    fields body(request.body);
    const auto& owner = require_person(state, body);
    const auto title = body.required_text("title");
    const auto type = body.one_of("kind", {"channel", "group", "supergroup"}).value_or("channel");
    const auto username = body.text("username").value_or("");
    const auto people = body.integers("people");
    const auto wanted_id = body.integer("id", -(1LL << 52), -1).value_or(0);
    body.reject_unknown();
    if (state.messenger.find_group(wanted_id) != nullptr)
        throw conflict_error("id", "chat already exists");
    const auto kind = type == "channel" ? channel : type == "group" ? group : supergroup;
    check_username(state, username, kind, nullptr);
    for (const auto id : people)
        require_person(state, id);
    auto& chat = state.messenger.add_chat(kind, title, owner.id, wanted_id);
    chat.username = username;
    for (const auto id : people)
        chat.members.try_emplace(id, telegram::member{telegram::member_status::member});
    return control_response(telegram_json(state.messenger).chat_json(chat.id), 201);
}

// Bots are notified of a new title, but not of a new username.
http::response update_chat(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    fields body(request.body);
    const auto title = body.text("title");
    const auto username = body.text("username").value_or(chat.username);
    body.reject_unknown();
    check_username(state, username, chat.kind, &chat);
    chat.username = username;
    if (title && *title != chat.title)
        state.messenger.rename_chat(chat, *title);
    return control_response(telegram_json(state.messenger).chat_json(chat.id));
}

http::response put_member(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    const auto user_id = number_in_path(request, "user");
    if (state.find_telegram_account(user_id) == nullptr)
        throw not_found_error("user", "unknown Telegram ID");
    fields body(request.body);
    const auto by = require_person(state, body.integer("by", 1, any_id).value_or(chat.owner)).id;
    using enum telegram::member_status;
    telegram::member membership{
        body.required_choice<telegram::member_status>("status", {administrator, member, left, kicked})};
    for (const auto& right : body.texts("permissions")) {
        if (membership.status != administrator || std::ranges::count(telegram::all_rights, right) == 0)
            throw bad_field("permissions", "must be administrator rights, such as invite_users");
        membership.rights.insert(right);
    }
    body.reject_unknown();
    if (user_id == chat.owner)
        throw conflict_error("user", "the status of the owner cannot be changed");
    if (!state.messenger.member_of(chat, by).is_administrator() &&
        (by != user_id || membership.status != left))
        throw conflict_error("by", "is not an administrator");
    if (by != user_id || state.messenger.member_of(chat, user_id).is_in_chat()) // leaving ends no ban
        state.messenger.set_member(chat, user_id, membership, by);
    return control_response(telegram_json(state.messenger)
            .member_json(chat.id, user_id, state.messenger.member_of(chat, user_id)));
}

telegram::chat& chat_by_link(world& state, const std::string& link)
{
    auto* const chat = state.messenger.find_chat_by_link(link);
    if (chat == nullptr)
        throw not_found_error("link", "no chat has this link");
    return *chat;
}

// What a person sees of a link before joining.
http::response preview_invite_link(world& state, const http::request& request)
{
    const auto url = request.query.get("link").value_or("");
    auto& c = chat_by_link(state, url);
    auto out = telegram_json(state.messenger).chat_json(c.id);
    const auto* const link = c.find_link(url);
    out["creates_join_request"] = link != nullptr && link->creates_join_request;
    return control_response(out);
}

http::response join_chat(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    const auto link = body.required_text("link");
    body.reject_unknown();
    auto& c = chat_by_link(state, link);
    return control_response(json{{"chat", c.id}, {"outcome", state.messenger.join_by_link(c, user, link)}});
}

http::response resolve_request_as_user(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    fields body(request.body);
    const auto is_approved = body.flag("approve").value_or(true);
    body.reject_unknown();
    state.messenger.resolve_join_request(chat, chat.owner, number_in_path(request, "user"), is_approved);
    return control_response(json{{"approved", is_approved}});
}

http::response create_link_as_user(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    fields body(request.body);
    telegram::invite_link link;
    link.url = absolute_url(request, "");
    link.creator = body.integer("by", 1, any_id).value_or(chat.owner);
    link.creates_join_request = body.flag("creates_join_request").value_or(false);
    const auto link_url = body.text("link");
    body.reject_unknown();
    if (link_url && !link_url->contains("/+"))
        throw bad_field("link", "must be an invite link");
    const auto& created = state.messenger.add_invite_link(chat, link);
    chat.links.back().url = link_url.value_or(created.url);
    return control_response(telegram_json(state.messenger).invite_link_json(created, created.creator), 201);
}

http::response revoke_link_as_user(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    fields body(request.body);
    const auto link = body.required_text("link");
    body.reject_unknown();
    return control_response(telegram_json(state.messenger)
            .invite_link_json(state.messenger.revoke_link(chat, chat.owner, link), chat.owner));
}

http::response post_as_user(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    fields body(request.body);
    const auto text = body.required_text("text");
    body.reject_unknown();
    return control_response(
        json{{"message_id",
            state.messenger.send_user_message(chat, require_person(state, chat.owner), text).id}},
        201);
}

http::response delete_post_as_user(world& state, const http::request& request)
{
    auto& chat = chat_in_path(state, request);
    const auto id = number_in_path(request, "post");
    if (std::ranges::count(chat.messages, id, &telegram::message::id) == 0)
        throw not_found_error("post", "no such post");
    state.messenger.erase_message(chat, static_cast<std::int32_t>(id));
    return control_response(json{{"deleted", id}});
}

// Moves the chat's posts and requests into the past, so that a test need not wait.
http::response backdate_chat(world& state, const http::request& incoming)
{
    auto& chat = chat_in_path(state, incoming);
    fields body(incoming.body);
    const std::chrono::seconds by(body.required_integer("seconds", 1, 100'000'000));
    body.reject_unknown();
    for (auto& m : chat.messages)
        m.at -= by;
    for (auto& [id, request] : chat.requests)
        request.at -= by;
    return control_response(json{{"seconds", by.count()}});
}

} // namespace

std::vector<http::route> chat_routes(world& state)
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
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
