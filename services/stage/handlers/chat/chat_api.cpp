// The chat's JSON API, for viewers and for staff.
#include "handlers/chat/room.hpp"
#include "storage/chat/moderation.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/input.hpp"
#include "coursegate/site/list_answer.hpp"

namespace coursegate::stage {
namespace {

using chat_write = site::kept_response (*)(
    db::transaction&, const http::request&, const visitor&, site::body_reader&);

async::task<http::response> write_to_chat(
    chat_write deed, const context& d, http::request& request, const visitor& who)
{
    site::body_reader body(request);
    const auto by = who.acting(request);
    auto change = [&](db::transaction& tx) {
        auto out = deed(tx, request, who, body);
        body.finish(); // a refusal rolls the deed back
        return out;
    };
    co_return co_await site::write(d.db, d.keys, request, by, change);
}

site::kept_response post_message(
    db::transaction& tx, const http::request& request, const visitor& who, site::body_reader& body)
{
    const auto by = chatter_of(tx, request, who);
    return site::json_response(201, add_message(tx, by, body.text("text"), base::new_uuid()));
}

site::kept_response post_taps(
    db::transaction& tx, const http::request& request, const visitor& who, site::body_reader& body)
{
    std::vector<std::int64_t> counts;
    for (const auto* kind : reaction_kinds)
        counts.push_back(body.optional_integer(kind, 0, most_taps).value_or(0));
    add_taps(tx, chatter_of(tx, request, who), counts, base::new_uuid());
    return {204, ""};
}

site::kept_response put_chat_rules(
    db::transaction& tx, const http::request& request, const visitor& who, site::body_reader& body)
{
    const auto s = stream_to_moderate(tx, request, who);
    const auto slow_seconds = body.integer("slow_seconds");
    set_chat_rules(tx, who.acting(request), s, slow_seconds, body.flag("is_questions_only"));
    return {204, ""};
}

site::kept_response delete_message(
    db::transaction& tx, const http::request& request, const visitor& who, site::body_reader&)
{
    hide_message(
        tx, who.acting(request), stream_to_moderate(tx, request, who), site::path_id(request, "number"));
    return {204, ""};
}

site::kept_response post_ban(
    db::transaction& tx, const http::request& request, const visitor& who, site::body_reader& body)
{
    const auto s = stream_to_moderate(tx, request, who);
    return site::json_response(
        201, site::json_of(ban_writer(tx, who.acting(request), s, body.integer("number"))));
}

site::kept_response delete_chat_ban(
    db::transaction& tx, const http::request& request, const visitor& who, site::body_reader&)
{
    lift_ban(
        tx, who.acting(request), stream_to_moderate(tx, request, who), site::path_uuid(request, "ban_id"));
    return {204, ""};
}

async::task<http::response> get_own_chat(const context& d, http::request& request, const visitor& who)
{
    site::query_reader(request).finish();
    auto read = [&](db::transaction& tx) { return chat_as_it_stands(tx, chatter_of(tx, request, who)); };
    const auto chat = co_await d.db.snapshot(read);
    co_return http::response::json(200, chat);
}

async::task<http::response> get_chat(const context& d, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const int limit = query.limit(100, 1000);
    const auto after = query.number("cursor").value_or(0);
    query.finish();
    auto read = [&](db::transaction& tx) {
        const auto s = stream_to_see(tx, who, site::path_uuid(request, "id"));
        auto out = site::list_answer("messages", messages_after(tx, s.show_id, after, limit + 1), limit,
            std::identity(), [](const nlohmann::json& m) { return m.at("number").dump(); });
        const auto chat = chat_as_it_stands(tx, {s.show_id, who.user_id, true});
        out.update({{"rules", chat.at("rules")}, {"reactions", chat.at("reactions")},
            {"bans", site::json_of(bans_of(tx, s.course_id))}});
        return out;
    };
    const auto chat = co_await d.db.snapshot(read);
    co_return http::response::json(200, chat);
}

} // namespace

std::vector<site::inner_route> chat_api_routes(const context& d)
{
    const auto by = site::with_context(d);
    const auto write = [&d](chat_write deed) { return std::bind_front(write_to_chat, deed, std::cref(d)); };
    return {
        {"GET", "/v1/me/streams/{id}/chat", by(get_own_chat)},
        {"POST", "/v1/me/streams/{id}/messages", write(post_message)},
        {"POST", "/v1/me/streams/{id}/reactions", write(post_taps)},
        {"GET", "/v1/streams/{id}/chat", by(get_chat)},
        {"PUT", "/v1/streams/{id}/chat/rules", write(put_chat_rules)},
        {"DELETE", "/v1/streams/{id}/messages/{number}", write(delete_message)},
        {"POST", "/v1/streams/{id}/bans", write(post_ban)},
        {"DELETE", "/v1/streams/{id}/bans/{ban_id}", write(delete_chat_ban)},
    };
}

} // namespace coursegate::stage
