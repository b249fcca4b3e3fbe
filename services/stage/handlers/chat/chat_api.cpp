// The chat's JSON API, for viewers and for staff.
#include "handlers/chat/routes.hpp"
#include "storage/chat/moderation.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::stage {
namespace {

using chat_write = site::stored_response (*)(
    db::transaction&, const http::request&, const visitor&, site::body_reader&);

async::task<http::response> handle_chat_write(
    chat_write action, const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        auto out = action(tx, request, viewer, body);
        body.reject_unread_fields(); // a validation error rolls the action back
        return out;
    });
}

site::stored_response post_message(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader& body)
{
    const auto by = require_participant(tx, request, viewer);
    return site::json_response(201, add_chat_message(tx, by, body.text("text"), base::new_uuid()));
}

site::stored_response post_reactions(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader& body)
{
    std::vector<std::int64_t> counts;
    for (const auto* kind : reaction_kinds)
        counts.push_back(body.optional_integer(kind, 0, max_reactions).value_or(0));
    add_reactions(tx, require_participant(tx, request, viewer), counts, base::new_uuid());
    return {204, ""};
}

site::stored_response put_chat_rules(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader& body)
{
    const auto moderated = stream_for_moderation(tx, request, viewer);
    const auto slow_mode_seconds = body.integer("slow_mode_seconds");
    set_chat_rules(
        tx, viewer.as_actor(request), moderated, slow_mode_seconds, body.flag("is_questions_only"));
    return {204, ""};
}

site::stored_response change_chat_pin(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader& body)
{
    const auto moderated = stream_for_moderation(tx, request, viewer);
    pin_message(tx, viewer.as_actor(request), moderated,
        request.method == "PUT" ? std::optional(body.integer("number")) : std::nullopt);
    return {204, ""};
}

site::stored_response delete_message(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader&)
{
    hide_message(tx, viewer.as_actor(request), stream_for_moderation(tx, request, viewer),
        site::path_id(request, "number"));
    return {204, ""};
}

site::stored_response create_chat_ban(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader& body)
{
    const auto moderated = stream_for_moderation(tx, request, viewer);
    return site::json_response(
        201, site::json_of(ban_sender(tx, viewer.as_actor(request), moderated, body.integer("number"))));
}

site::stored_response delete_chat_ban(
    db::transaction& tx, const http::request& request, const visitor& viewer, site::body_reader&)
{
    lift_ban(tx, viewer.as_actor(request), stream_for_moderation(tx, request, viewer),
        site::path_uuid(request, "ban_id"));
    return {204, ""};
}

async::task<http::response> get_viewer_chat_snapshot(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto chat = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return load_chat_snapshot(tx, require_participant(tx, request, viewer));
    });
    co_return http::response::json(200, chat);
}

async::task<http::response> list_chat_messages_for_staff(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const int limit = query.limit(100, 1000);
    const auto after = query.number("cursor").value_or(0);
    query.reject_unread_fields();
    const auto chat = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto stream = stream_for_staff_view(tx, viewer, site::path_uuid(request, "id"));
        auto out =
            site::list_response("messages", list_messages_after(tx, stream.show_id, after, limit + 1), limit,
                std::identity(), [](const nlohmann::json& message) { return message.at("number").dump(); });
        const auto stored =
            load_chat_snapshot(tx, {.show_id = stream.show_id, .user_id = viewer.user_id, .is_staff = true});
        out.update({{"rules", stored.at("rules")}, {"reactions", stored.at("reactions")},
            {"pinned", stored.at("pinned")}, {"bans", site::json_of(list_chat_bans(tx, stream.course_id))}});
        return out;
    });
    co_return http::response::json(200, chat);
}

} // namespace

std::vector<site::inner_route> chat_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    const auto write = [&ctx](chat_write action) {
        return std::bind_front(handle_chat_write, action, std::cref(ctx));
    };
    return {
        {"GET", "/v1/me/streams/{id}/chat", by(get_viewer_chat_snapshot)},
        {"POST", "/v1/me/streams/{id}/messages", write(post_message)},
        {"POST", "/v1/me/streams/{id}/reactions", write(post_reactions)},
        {"GET", "/v1/streams/{id}/chat", by(list_chat_messages_for_staff)},
        {"PUT", "/v1/streams/{id}/chat/rules", write(put_chat_rules)},
        {"PUT", "/v1/streams/{id}/chat/pin", write(change_chat_pin)},
        {"DELETE", "/v1/streams/{id}/chat/pin", write(change_chat_pin)},
        {"DELETE", "/v1/streams/{id}/messages/{number}", write(delete_message)},
        {"POST", "/v1/streams/{id}/bans", write(create_chat_ban)},
        {"DELETE", "/v1/streams/{id}/bans/{ban_id}", write(delete_chat_ban)},
    };
}

} // namespace coursegate::stage
