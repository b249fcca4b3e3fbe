// The webhook pages for authors and admins: endpoints, delivery history and management actions.
#include "handlers/context.hpp"
#include "storage/deliveries.hpp"
#include "storage/webhooks.hpp"

#include "coursegate/events/titles.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::webhook_sender {
namespace {

constexpr std::string_view section = "/admin/webhooks";
constexpr int max_shown = 500;
constexpr int rows_per_page = 50;

struct preset
{
    const char* field;
    std::string_view name, help;
    std::set<std::string> (*types)();
    right required_right;
};
constexpr preset presets[] = {
    {"sales", msg("Sales"), msg("an order was paid or refunded"), sales_preset, right::sales},
    {"learning", msg("Learning"), msg("a student enrolled, left, passed a lesson or unlocked a video"),
        learning_preset, right::students},
};

std::string webhook_path(const base::uuid& id)
{
    return std::string(section) + "/" + base::to_string(id);
}

std::string_view state_label(webhook_state state)
{
    switch (state) {
    case webhook_state::active:
        return msg("active");
    case webhook_state::paused:
        return msg("paused");
    case webhook_state::off:
        break;
    }
    return msg("disabled");
}

struct badge
{
    std::string_view label, tone;
};

badge badge_of(delivery_state state)
{
    switch (state) {
    case delivery_state::waiting:
        return {msg("pending"), "warning"};
    case delivery_state::delivered:
        return {msg("delivered"), "open"};
    case delivery_state::abandoned:
        break;
    }
    return {msg("delivery failed"), "bad"};
}

// Staff with read-only access have no webhooks.
void require_webhook_access(const visitor& viewer)
{
    if (!rights_of(viewer).can_edit_any())
        throw request_error(
            error_kind::forbidden, slug::forbidden, "Only authors and admins can manage webhooks.");
}

// Does not validate, so that the form can be filled in again after an error.
webhook_settings parse_webhook_form(form& form)
{
    webhook_settings out;
    out.url = form.text("url");
    const auto types = form.checked_boxes("type-");
    out.types = {types.begin(), types.end()};
    for (const auto& p : presets)
        if (form.text_or(p.field, "") == "on")
            out.types.merge(p.types());
    out.includes_contact_details = form.text_or("includes_contact_details", "") == "on";
    if (!form.text("course").empty())
        out.course_id = form.id("course");
    return out;
}

webhook_settings validate_settings(const context& ctx, webhook_settings settings)
{
    settings.url = validate_webhook_url(settings.url, "url", ctx.allow_private);
    settings.types = validate_webhook_types(std::move(settings.types), "types");
    return settings;
}

bool is_event_type_published(std::string_view type)
{
    const auto prefix = std::string(type) + ".";
    return std::ranges::any_of(slices::enabled_slices(), [&](const auto& slice) {
        return std::ranges::any_of(slice.publishes, [&](const auto& key) { return key.starts_with(prefix); });
    });
}

// The fields of the form, filled with `settings`.
nlohmann::json form_data(const page_translator& tr, const visitor& viewer,
    const std::vector<course_title>& courses, const webhook_settings& settings)
{
    nlohmann::json out;
    out["url"] = settings.url;
    out["includes_contact_details"] = settings.includes_contact_details;
    const auto rights = rights_as_owner(viewer);
    for (const auto& course : courses)
        if (rights.has_permission(right::exports, course.course_id))
            out["courses"].push_back({{"value", course.course_id}, {"text", course.title},
                {"chosen", settings.course_id == course.course_id}});
    // The events of a disabled module are shown only if the webhook has them, so that saving does not drop them.
    const auto is_offered = [&](std::string_view type) {
        return is_event_type_published(type) || settings.types.contains(std::string(type));
    };
    auto individual_types = settings.types; // those that no selected preset stands for
    for (const auto& preset : presets) {
        const auto types = preset.types();
        const bool is_checked = std::ranges::includes(settings.types, types);
        if (is_checked)
            std::erase_if(individual_types, [&](const std::string& type) { return types.contains(type); });
        if (rights.has_permission(preset.required_right, std::nullopt) &&
            std::ranges::all_of(types, is_offered))
            out["presets"].push_back({{"field", preset.field}, {"name", tr.text(preset.name)},
                {"help", tr.text(preset.help)}, {"ticked", is_checked}});
    }
    out["singles_open"] = !individual_types.empty() || !out.contains("presets");
    for (const auto type : webhook_types)
        if (rights.has_permission(permission_for_event_type(type), std::nullopt) && is_offered(type))
            out["types"].push_back({{"type", type}, {"text", tr.text(events::title_of(type))},
                {"ticked", individual_types.contains(std::string(type))}});
    return out;
}

std::string webhook_course_label(
    const page_translator& tr, const std::vector<course_title>& courses, const webhook& webhook)
{
    if (!webhook.settings.course_id)
        return tr.text(msg("All courses"));
    return find_course_title(courses, *webhook.settings.course_id);
}

http::response render_page(const context& ctx, const visitor& viewer, std::string_view page,
    const nlohmann::json& data, int status = 200)
{
    auto part = ctx.pages.render_content(page, data, reader_of(viewer));
    part.is_wide = true;
    return to_response(part, status);
}

async::task<http::response> render_webhook_list(const context& ctx, const visitor& viewer,
    webhook_settings settings, std::string confirmation, std::string error)
{
    std::vector<course_title> courses;
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        courses = course_titles(tx);
        return webhooks_of(tx, viewer, std::nullopt, max_shown);
    });
    const page_translator tr(ctx.pages, viewer);
    auto data = form_data(tr, viewer, courses, settings);
    for (const auto& webhook : found) {
        data["webhooks"].push_back({{"path", webhook_path(webhook.webhook_id)},
            {"address", webhook.settings.url}, {"course_title", webhook_course_label(tr, courses, webhook)},
            {"state_label", tr.text(state_label(webhook.state))},
            {"is_failing", webhook.state == webhook_state::active && webhook.failing_since},
            {"is_active", webhook.state == webhook_state::active},
            {"owner", webhook.owner.empty() ? tr.text(msg("Site administrator")) : webhook.owner}});
    }
    data["none"] = found.empty();
    data["form_first"] = found.empty() || !error.empty();
    data["shows_owners"] = rights_of(viewer).changes_all;
    data["nonce"] = base::to_string(base::new_uuid());
    data["confirmation"] = confirmation;
    data["error"] = error;
    co_return render_page(ctx, viewer, "webhooks", data, error.empty() ? 200 : 422);
}

http::response render_secret(const context& ctx, const visitor& viewer, const stored_response& response)
{
    return render_page(ctx, viewer, "webhook_secret", nlohmann::json::parse(response.body));
}

stored_response secret_response(const base::uuid& id, const base::secret& secret)
{
    return json_response(200, {{"secret", secret.expose()}, {"path", webhook_path(id)}});
}

std::string delivery_status_text(
    const page_translator& tr, const webhook& webhook, const webhook_delivery& delivery)
{
    if (delivery.state != delivery_state::waiting)
        return tr.text(badge_of(delivery.state).label);
    if (webhook.state != webhook_state::active)
        return tr.text(msg("waiting for the webhook to be resumed"));
    if (!delivery.next_attempt_at)
        return tr.text(msg("waiting for an earlier event for the same student"));
    return *delivery.next_attempt_at <= base::now()
               ? tr.text(msg("retrying now"))
               : tr.text(msg("next retry {when}"), {{"when", tr.format_time(*delivery.next_attempt_at)}});
}

// `status` is the HTTP status, or 0 if no response came.
std::string_view endpoint_response_text(int status)
{
    if (status == 0)
        return msg("The endpoint could not be reached.");
    if (status / 100 == 2)
        return msg("The endpoint accepted the event.");
    if (status / 100 == 3)
        return msg("The endpoint redirects elsewhere. Enter the final URL.");
    if (status == 404 || status == 410)
        return msg("There is no endpoint at this URL.");
    if (status / 100 == 4)
        return msg("The endpoint rejected the event.");
    return msg("The endpoint had an internal error.");
}

nlohmann::json delivery_row_json(
    const page_translator& tr, const webhook& webhook, const webhook_delivery& delivery)
{
    nlohmann::json out;
    out["event_id"] = base::to_string(delivery.event_id);
    out["when"] = tr.format_time(delivery.created_at);
    out["when_exactly"] = base::to_iso8601(delivery.created_at);
    out["event_title"] =
        tr.text(delivery.type == webhook_test_type ? msg("Test event") : events::title_of(delivery.type));
    out["status_text"] = delivery_status_text(tr, webhook, delivery);
    out["tone"] = badge_of(delivery.state).tone;
    out["attempt_count"] = delivery.attempt_count;
    if (delivery.response_status || !delivery.problem.empty())
        out["result"] = tr.text(endpoint_response_text(delivery.response_status.value_or(0)));
    out["event"] = nlohmann::json::parse(delivery.body).dump(2);
    out["detail"] = delivery.response_status ? "HTTP " + std::to_string(*delivery.response_status) + ", " +
                                                   std::to_string(delivery.duration_ms.value_or(0)) +
                                                   " ms\n" + delivery.response_body
                                             : delivery.problem;
    return out;
}

std::string problem_text(const page_translator& tr, const webhook& webhook)
{
    if (webhook.disabled_reason == disable_reason::gone)
        return tr.text(msg("Disabled: the endpoint returned 410 Gone. New events are not queued."));
    if (webhook.disabled_reason)
        return tr.text(msg("Disabled: deliveries have failed for three days. New events are not queued."));
    if (webhook.failing_since)
        return tr.text(
            msg("Deliveries have been failing since {when}. Each event is retried for three days."),
            {{"when", tr.format_time(*webhook.failing_since)}});
    return {};
}

std::string confirmation_message(const page_translator& tr, const std::string& action)
{
    if (action == "saved")
        return tr.text(msg("Saved."));
    if (action == "test")
        return tr.text(msg("Test event sent. The response will appear here in a few seconds."));
    return tr.text(msg("Retrying. The result will appear here in a few seconds."));
}

async::task<http::response> render_webhook(const context& ctx, http::request& request, const visitor& viewer,
    std::optional<webhook_settings> settings, std::string error)
{
    const auto id = path_uuid(request, "id");
    query_reader query(request);
    const auto state = query.choice<delivery_state>("state");
    const auto before = query.id("before");
    const auto completed_action = query.text("done");
    query.reject_unread_fields();
    std::vector<course_title> courses;
    webhook webhook;
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        webhook = require_webhook(tx, viewer, id);
        courses = course_titles(tx);
        return deliveries_of(tx, id, state, before, rows_per_page + 1);
    });
    const bool has_more = drop_extra_row(found, rows_per_page);

    const page_translator tr(ctx.pages, viewer);
    auto data = form_data(tr, viewer, courses, settings ? *settings : webhook.settings);
    data["path"] = webhook_path(id);
    data["address"] = webhook.settings.url;
    data["course_title"] = webhook_course_label(tr, courses, webhook);
    data["state_label"] =
        tr.text(webhook.state == webhook_state::active && webhook.failing_since ? msg("needs attention")
                                                                                : state_label(webhook.state));
    data["problem_message"] = problem_text(tr, webhook);
    if (webhook.state == webhook_state::paused)
        data["paused"] = tr.text(msg("Paused: new events are queued and will be sent when you resume."));
    data["is_active"] = webhook.state == webhook_state::active;
    if (webhook.old_secret_expires_at)
        data["old_secret"] = tr.text(msg("The previous secret remains valid until {day}."),
            {{"day", tr.format_day(*webhook.old_secret_expires_at)}});
    data["filters"].push_back(
        {{"path", webhook_path(id)}, {"text", tr.text(msg("All"))}, {"chosen", !state}});
    for (const auto& listed_state : base::enumerators<delivery_state>)
        data["filters"].push_back(
            {{"path", webhook_path(id) + "?state=" + std::string(base::api_name_of(listed_state.value))},
                {"text", tr.text(badge_of(listed_state.value).label)},
                {"chosen", state == listed_state.value}});
    for (const auto& delivery : found)
        data["rows"].push_back(delivery_row_json(tr, webhook, delivery));
    data["none"] = found.empty();
    data["nothing_yet"] = found.empty() && !state && !before;
    if (has_more)
        data["older"] = webhook_path(id) + "?before=" + std::to_string(found.back().delivery_id) +
                        (state ? "&state=" + std::string(base::api_name_of(*state)) : "");
    data["today"] = format_iso_date(base::now(), reader_of(viewer));
    data["nonce"] = base::to_string(base::new_uuid());
    data["confirmation"] = completed_action ? confirmation_message(tr, *completed_action) : std::string();
    data["error"] = error;
    co_return render_page(ctx, viewer, "webhook", data, error.empty() ? 200 : 422);
}

http::response redirect_to_webhook(const base::uuid& id, const std::string& completed_action)
{
    return http::response::redirect(webhook_path(id) + "?done=" + completed_action);
}

async::task<http::response> webhooks_page(const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    webhook_settings defaults;
    defaults.types = learning_preset();
    std::string confirmation;
    if (request.query.get("deleted"))
        confirmation = ctx.pages.text(viewer.language, msg("Webhook deleted."));
    co_return co_await render_webhook_list(ctx, viewer, defaults, confirmation, /*error=*/"");
}

// Only this form's response shows the secret.
// The webhook, its audit row and the encrypted response are one transaction. A crash before COMMIT leaves none; after
// it the form sent again shows the same secret.
async::task<http::response> create_webhook_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    auto form = submitted_form(request);
    const auto call = form_idempotency_key(viewer, request, form);
    const auto settings = parse_webhook_form(form);
    form.reject_unread_fields();
    stored_response response;
    new_webhook params;
    params.webhook_id = base::new_uuid();
    params.secret = generate_webhook_secret();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            params.settings = validate_settings(ctx, settings);
            response = run_idempotent(tx, ctx.keys, call, [&] {
                create_webhook(tx, ctx.keys, by, viewer, params);
                return secret_response(params.webhook_id, params.secret);
            });
        }));
    if (!error.empty())
        co_return co_await render_webhook_list(ctx, viewer, settings, /*confirmation=*/"", error);
    co_return render_secret(ctx, viewer, response);
}

async::task<http::response> webhook_page(const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    co_return co_await render_webhook(ctx, request, viewer, std::nullopt, /*error=*/"");
}

// A crash before COMMIT changes nothing; a resent form saves the same values.
async::task<http::response> change_webhook_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    const auto id = path_uuid(request, "id");
    auto form = submitted_form(request);
    const auto settings = parse_webhook_form(form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto params = validate_settings(ctx, settings);
            change_webhook(tx, by, viewer, id,
                {.url = params.url,
                    .types = params.types,
                    .course_id = params.course_id,
                    .includes_contact_details = params.includes_contact_details});
        }));
    if (!error.empty())
        co_return co_await render_webhook(ctx, request, viewer, settings, error);
    co_return redirect_to_webhook(id, "saved");
}

// Crashes and resent forms: as in change_webhook_form, except that a test that is requested twice is sent
// twice.
async::task<http::response> webhook_command_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    const auto id = path_uuid(request, "id");
    auto form = submitted_form(request);
    const auto action =
        site::validate_one_of(form.text("command"), "command", {"pause", "resume", "test", "delete"});
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const webhook_changes changes{.state = action == "pause" ? webhook_state::paused : webhook_state::active};
    co_await ctx.db.transact([&](db::transaction& tx) {
        if (action == "delete")
            delete_webhook(tx, by, viewer, id);
        else if (action == "test")
            send_test_event(tx, by, require_webhook(tx, viewer, id));
        else
            change_webhook(tx, by, viewer, id, changes);
    });
    if (action == "delete")
        co_return http::response::redirect(std::string(section) + "?deleted=1");
    co_return redirect_to_webhook(id, action == "test" ? "test" : "saved");
}

// Crashes and resent forms: as in create_webhook_form.
async::task<http::response> rotate_webhook_secret_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    const auto id = path_uuid(request, "id");
    auto form = submitted_form(request);
    const auto call = form_idempotency_key(viewer, request, form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto secret = generate_webhook_secret();
    const auto response = co_await ctx.db.transact([&](db::transaction& tx) {
        return run_idempotent(tx, ctx.keys, call, [&] {
            replace_webhook_secret(tx, ctx.keys, by, viewer, id, secret);
            return secret_response(id, secret);
        });
    });
    co_return render_secret(ctx, viewer, response);
}

// A crash before COMMIT resends nothing. An event that is requested twice before it goes out is sent once.
async::task<http::response> resend_form(const context& ctx, http::request& request, const visitor& viewer)
{
    require_webhook_access(viewer);
    const auto id = path_uuid(request, "id");
    auto form = submitted_form(request);
    const auto event = form.text_or("event", "");
    const auto since = form.text_or("since", "");
    form.reject_unread_fields();
    const auto event_id = event.empty() ? base::uuid() : validate_uuid(event, "event");
    const auto day = parse_day_range(since, reader_of(viewer));
    if (event.empty() && !day) {
        auto error = record_form_error(
            ctx.pages, viewer, invalid("since", "Invalid date. Use the format 2026-11-26."));
        co_return co_await render_webhook(ctx, request, viewer, std::nullopt, std::move(error.sentence));
    }
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) {
        const auto webhook = require_webhook(tx, viewer, id);
        if (event.empty())
            resend_failed(tx, by, webhook, day->from);
        else
            resend_delivery(tx, by, webhook, event_id);
    });
    co_return redirect_to_webhook(id, "resent");
}

} // namespace

std::vector<site::inner_route> webhook_pages(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/webhooks", by(webhooks_page)},
        {"POST", "/admin/webhooks", by(create_webhook_form)},
        {"GET", "/admin/webhooks/{id}", by(webhook_page)},
        {"POST", "/admin/webhooks/{id}", by(change_webhook_form)},
        {"POST", "/admin/webhooks/{id}/orders", by(webhook_command_form)},
        {"POST", "/admin/webhooks/{id}/secret", by(rotate_webhook_secret_form)},
        {"POST", "/admin/webhooks/{id}/resend", by(resend_form)},
    };
}

} // namespace coursegate::webhook_sender
