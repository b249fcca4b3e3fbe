// The webhooks API, for API keys and the admin token.
#include "domain/errors.hpp"
#include "handlers/context.hpp"
#include "storage/deliveries.hpp"
#include "storage/webhooks.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::webhook_sender {

using site::json_of;

nlohmann::json json_of(const webhook& webhook)
{
    auto out = site::json_of(webhook);
    out.update({{"url", webhook.settings.url}, {"types", webhook.settings.types},
        {"includes_contact_details", webhook.settings.includes_contact_details},
        {"course_id", json_of(webhook.settings.course_id)}, {"owner", json_or_null(webhook.owner)}});
    return out;
}

nlohmann::json json_of(const webhook_delivery& delivery)
{
    return {{"event_id", json_of(delivery.event_id)}, {"type", delivery.type},
        {"event", nlohmann::json::parse(delivery.body)}, {"state", json_of(delivery.state)},
        {"attempt_count", delivery.attempt_count}, {"created_at", json_of(delivery.created_at)},
        {"last_attempt_at", json_of(delivery.last_attempt_at)},
        {"next_attempt_at", json_of(delivery.next_attempt_at)},
        {"response_status", json_of(delivery.response_status)}, {"response_body", delivery.response_body},
        {"problem", delivery.problem}, {"duration_ms", json_of(delivery.duration_ms)}};
}

namespace {

std::set<std::string> parse_event_types(const std::vector<std::string>& list)
{
    return validate_webhook_types({list.begin(), list.end()}, "types");
}

// Only the sender disables a webhook.
webhook_state validate_state(std::string_view text, const std::string& field)
{
    return site::validate_choice_among<webhook_state>(
        text, field, {webhook_state::active, webhook_state::paused});
}

// The secret is in this one response and nowhere else.
nlohmann::json json_with_secret(const webhook& webhook, const base::secret& secret)
{
    auto out = json_of(webhook);
    out["secret"] = secret.expose();
    return out;
}

base::uuid webhook_id_from_path(const http::request& request)
{
    return path_uuid(request, "webhook_id");
}

async::task<http::response> create_webhook_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    body_reader body(request);
    new_webhook params;
    params.webhook_id = base::new_uuid();
    params.settings.url = validate_webhook_url(body.text("url"), "url", ctx.allow_private);
    params.settings.types =
        parse_event_types(body.optional_texts("types").value_or(std::vector<std::string>()));
    if (const auto id = body.optional_integer("course_id"))
        params.settings.course_id = validate_id(*id, "course_id");
    params.settings.includes_contact_details = body.optional_flag("includes_contact_details").value_or(false);
    params.state = body.optional_text("state", validate_state).value_or(webhook_state::active);
    body.reject_unread_fields();
    params.secret = generate_webhook_secret();

    const auto by = viewer.as_actor(request);
    co_return co_await idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return json_response(
            201, json_with_secret(create_webhook(tx, ctx.keys, by, viewer, params), params.secret));
    });
}

async::task<http::response> list_webhooks_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto after = query.cursor();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.transact(
        [&](db::transaction& tx) { return webhooks_of(tx, viewer, after, limit + 1); });
    co_return http::response::json(200, list_response("webhooks", found, limit, &webhook::webhook_id));
}

async::task<http::response> get_webhook_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    const auto found =
        co_await ctx.db.transact([&](db::transaction& tx) { return require_webhook(tx, viewer, id); });
    co_return http::response::json(200, json_of(found));
}

async::task<http::response> change_webhook_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    body_reader body(request);
    webhook_changes changes;
    if (const auto url = body.optional_text("url"))
        changes.url = validate_webhook_url(*url, "url", ctx.allow_private);
    if (const auto types = body.optional_texts("types"))
        changes.types = parse_event_types(*types);
    changes.course_id = body.nullable_integer("course_id");
    if (changes.course_id && *changes.course_id)
        validate_id(**changes.course_id, "course_id");
    changes.includes_contact_details = body.optional_flag("includes_contact_details");
    changes.state = body.optional_text("state", validate_state);
    body.reject_unread_fields();

    const auto by = viewer.as_actor(request);
    co_return co_await idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return json_response(200, json_of(change_webhook(tx, by, viewer, id, changes)));
    });
}

async::task<http::response> delete_webhook_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    const auto by = viewer.as_actor(request);
    co_return co_await idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        delete_webhook(tx, by, viewer, id);
        return stored_response{204, ""};
    });
}

async::task<http::response> replace_webhook_secret_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    body_reader(request).reject_unread_fields();
    const auto secret = generate_webhook_secret();
    const auto by = viewer.as_actor(request);
    co_return co_await idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return json_response(
            200, json_with_secret(replace_webhook_secret(tx, ctx.keys, by, viewer, id, secret), secret));
    });
}

async::task<http::response> test_webhook_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto event_id = send_test_event(tx, by, require_webhook(tx, viewer, id));
        return json_response(202, {{"event_id", base::to_string(event_id)}});
    });
}

async::task<http::response> list_deliveries_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    query_reader query(request);
    const auto state = query.choice<delivery_state>("state");
    const auto before = query.number("cursor");
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();

    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        require_webhook(tx, viewer, id);
        return deliveries_of(tx, id, state, before, limit + 1);
    });
    co_return http::response::json(
        200, list_response("deliveries", found, limit, &webhook_delivery::delivery_id));
}

async::task<http::response> resend_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = webhook_id_from_path(request);
    body_reader body(request);
    const auto event = body.optional_text("event_id");
    const auto since = body.optional_text("since");
    body.reject_unread_fields();
    if (event.has_value() == since.has_value())
        throw request_error(
            error_kind::invalid, slug::missing_field, "Specify either event_id or since.", "event_id");
    const auto event_id = event ? validate_uuid(*event, "event_id") : base::uuid();
    const auto from = since ? validate_time(*since, "since") : base::time_point();

    const auto by = viewer.as_actor(request);
    co_return co_await idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto webhook = require_webhook(tx, viewer, id);
        int events = 1;
        if (event)
            resend_delivery(tx, by, webhook, event_id);
        else
            events = resend_failed(tx, by, webhook, from);
        return json_response(202, {{"events", events}});
    });
}

} // namespace

std::vector<site::inner_route> webhooks_api(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/webhooks", by(list_webhooks_route)},
        {"POST", "/v1/webhooks", by(create_webhook_route)},
        {"GET", "/v1/webhooks/{webhook_id}", by(get_webhook_route)},
        {"PATCH", "/v1/webhooks/{webhook_id}", by(change_webhook_route)},
        {"DELETE", "/v1/webhooks/{webhook_id}", by(delete_webhook_route)},
        {"POST", "/v1/webhooks/{webhook_id}/secret", by(replace_webhook_secret_route)},
        {"POST", "/v1/webhooks/{webhook_id}/test", by(test_webhook_route)},
        {"GET", "/v1/webhooks/{webhook_id}/deliveries", by(list_deliveries_route)},
        {"POST", "/v1/webhooks/{webhook_id}/resend", by(resend_route)},
    };
}

} // namespace coursegate::webhook_sender
