// The JSON API of broadcasts and automated messages; openapi.yaml describes it. Each write is one transaction with its
// Idempotency-Key.
#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "handlers/broadcasts/site_routes.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::telegram_bot {
namespace {

nlohmann::json recipient_counts_json(const recipient_counts& counts)
{
    return {{"by_telegram", counts.by_telegram}, {"by_email", counts.by_email},
        {"unreachable", counts.unreachable}, {"limited", counts.limited}};
}

nlohmann::json broadcast_json(const broadcast& broadcast)
{
    auto outcomes = recipient_counts_json(delivery_counts(broadcast));
    outcomes["failed"] = broadcast.failed_count;
    return {{"broadcast_id", base::to_string(broadcast.id)}, {"course_ids", broadcast.courses},
        {"audience", to_string(broadcast.target_audience)}, {"subject", broadcast.subject},
        {"text", broadcast.text}, {"is_offer", broadcast.is_offer}, {"is_automatic", broadcast.is_automatic},
        {"state", site::json_of(broadcast.state)}, {"recipient_count", broadcast.recipient_count},
        {"outcomes", outcomes}, {"send_at", site::json_of(broadcast.send_at)},
        {"has_lost_permissions", broadcast.has_lost_permissions},
        {"created_at", base::to_iso8601(broadcast.created_at)}};
}

// Without `text` the audience's default text is used, and then also its default subject, unless one is given.
message_content parse_content(site::body_reader& body, const site_context& ctx, audience::kind audience_kind,
    const site::visitor& viewer)
{
    const auto subject = body.optional_text("subject");
    const auto text = body.optional_text("text");
    if (!text && !is_automation_trigger(audience_kind))
        throw site::request_error(site::error_kind::invalid, site::slug::missing_field,
            "This audience has no message template.", "text");
    const auto defaults =
        default_message(ctx.bot_ctx.texts, audience_kind, viewer.language.empty() ? "en" : viewer.language);
    return validate_content({subject.value_or(text ? "" : defaults.subject), text.value_or(defaults.text)});
}

struct broadcast_input
{
    broadcast_target target;
    message_content content;
    bool is_offer = false;
    std::optional<base::time_point> send_at{};

    broadcast to_broadcast(db::transaction& tx, const site::visitor& viewer) const
    {
        auto out = resolve_broadcast_target(tx, viewer, target).draft;
        if (out.courses.empty())
            throw site::not_found("Course not found.", "course_id");
        if (send_at)
            out.send_at = validate_send_time(*send_at, "send_at");
        out.subject = content.subject;
        out.text = content.text;
        out.is_offer = is_offer;
        return out;
    }
};

broadcast_input parse_broadcast_input(
    const site_context& ctx, const http::request& request, const site::visitor& viewer)
{
    site::body_reader body(request);
    broadcast_input out;
    if (const auto course_id = body.optional_integer("course_id"))
        out.target.course_id = site::validate_id(*course_id, "course_id");
    out.target.student = body.optional_text("user_id", site::validate_uuid);
    const auto requested_audience = body.optional_text("audience", validate_audience);
    if (requested_audience.has_value() == out.target.student.has_value())
        throw site::invalid("audience", "Specify either audience or user_id.");
    out.target.target_audience = requested_audience.value_or(audience{});
    out.content = parse_content(body, ctx, out.target.target_audience.segment, viewer);
    out.is_offer = body.optional_flag("is_offer").value_or(false);
    out.send_at = body.optional_text("send_at", site::validate_time);
    body.reject_unread_fields();
    return out;
}

async::task<http::response> preview_broadcast_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto submitted = parse_broadcast_input(ctx, request, viewer);
    const auto result = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        const auto broadcast = submitted.to_broadcast(tx, viewer);
        auto stored = preview_broadcast(tx, broadcast, available_transports(ctx.bot_ctx));
        stored.example.locale = viewer.language.empty() ? "en" : viewer.language;
        const auto personalized = personalize_broadcast(ctx.bot_ctx, broadcast, stored.example);
        return nlohmann::json{{"reach", recipient_counts_json(stored.reach)},
            {"without_account", stored.without_account}, {"subject", personalized.heading},
            {"text", personalized.body.plain}};
    });
    co_return http::response::json(200, result);
}

async::task<http::response> send_broadcast_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto submitted = parse_broadcast_input(ctx, request, viewer);
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        ctx.bot_ctx.db, *ctx.bot_ctx.keys, request, by, [&](db::transaction& tx) {
            auto broadcast = submitted.to_broadcast(tx, viewer);
            broadcast.id = base::new_uuid();
            send_broadcast(tx, ctx.bot_ctx, by, broadcast);
            return site::json_response(202, broadcast_json(find_broadcast(tx, broadcast.id).value()));
        });
}

async::task<http::response> list_broadcasts_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader query(request);
    const auto limit = query.limit(50, 200);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    auto broadcasts = co_await ctx.bot_ctx.db.read_once([&](db::transaction& tx) {
        return list_recent_broadcasts(
            tx, rights_of(viewer).viewable_courses(), viewer.user_id, limit + 1, skipped);
    });
    const auto next = [&](const broadcast&) { return std::to_string(skipped + limit); };
    co_return http::response::json(
        200, site::list_response("broadcasts", std::move(broadcasts), limit, broadcast_json, next));
}

async::task<http::response> get_broadcast_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto limit = query.limit(50, 200);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    const auto result = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        auto out = broadcast_json(load_visible_broadcast(tx, viewer, id));
        const auto recipient_json = [](const recipient_outcome& recipient) {
            return nlohmann::json{{"user_id", site::json_or_null(recipient.user_id)},
                {"outcome", site::json_of(recipient.outcome)}};
        };
        const auto next = [&](const recipient_outcome&) { return std::to_string(skipped + limit); };
        out.update(site::list_response(
            "recipients", list_recipient_outcomes(tx, id, skipped, limit + 1), limit, recipient_json, next));
        return out;
    });
    co_return http::response::json(200, result);
}

async::task<http::response> stop_broadcast_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        ctx.bot_ctx.db, *ctx.bot_ctx.keys, request, by, [&](db::transaction& tx) {
            authorize_and_stop(tx, viewer, by, id);
            return site::json_response(200, broadcast_json(find_broadcast(tx, id).value()));
        });
}

nlohmann::json automated_message_json(
    db::transaction& tx, const site_context& ctx, const automated_message& automated)
{
    const auto preview =
        preview_broadcast(tx, as_broadcast(ctx.bot_ctx, automated, "en"), available_transports(ctx.bot_ctx));
    return {{"occasion", site::json_of(automated.trigger)}, {"is_enabled", automated.is_enabled},
        {"subject", site::json_of(automated.subject)}, {"text", site::json_of(automated.text)},
        {"is_offer", automated.is_offer}, {"reach", recipient_counts_json(preview.reach)}};
}

async::task<http::response> automated_messages_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto course_id = site::path_id(request, "course_id");
    site::query_reader(request).reject_unread_fields();
    const auto result = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        resolve_broadcast_target(
            tx, viewer, {.course_id = course_id}); // checks the permission and the course
        nlohmann::json out;
        for (const auto trigger : automation_triggers)
            out["messages"].push_back(
                automated_message_json(tx, ctx, load_automated_message(tx, course_id, trigger)));
        return out;
    });
    co_return http::response::json(200, result);
}

async::task<http::response> put_automated_message_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    automated_message automated;
    automated.course_id = site::path_id(request, "course_id");
    site::body_reader body(request);
    automated.trigger = validate_trigger(body.text("occasion"), "occasion");
    automated.is_enabled = body.flag("is_enabled");
    automated.is_offer = body.optional_flag("is_offer").value_or(false);
    automated.changed_by = viewer.user_id;
    const auto content = parse_content(body, ctx, automated.trigger, viewer);
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        ctx.bot_ctx.db, *ctx.bot_ctx.keys, request, by, [&](db::transaction& tx) {
            // Checks the permission and the course.
            resolve_broadcast_target(tx, viewer, {.course_id = automated.course_id});
            set_automated_message(tx, ctx.bot_ctx, by, automated, content);
            return site::json_response(
                200, automated_message_json(
                         tx, ctx, load_automated_message(tx, automated.course_id, automated.trigger)));
        });
}

} // namespace

std::vector<site::inner_route> broadcast_api_routes(const site_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/broadcasts", by(list_broadcasts_route)},
        {"POST", "/v1/broadcasts", by(send_broadcast_route)},
        {"POST", "/v1/broadcast-previews", by(preview_broadcast_route)},
        {"GET", "/v1/broadcasts/{id}", by(get_broadcast_route)},
        {"POST", "/v1/broadcasts/{id}/stop", by(stop_broadcast_route)},
        {"GET", "/v1/automated-messages/{course_id}", by(automated_messages_route)},
        {"PUT", "/v1/automated-messages/{course_id}", by(put_automated_message_route)},
    };
}

} // namespace coursegate::telegram_bot
