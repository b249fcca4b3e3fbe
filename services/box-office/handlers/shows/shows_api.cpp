// /v1/shows for the staff, and /v1/me/shows.
#include "handlers/shows/routes.hpp"
#include "handlers/shows/show_form_values.hpp"
#include "storage/shows/change_notifications.hpp"
#include "storage/shows/public_listing.hpp"
#include "storage/shows/sales_and_setup_status.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace coursegate::box_office {
namespace {

constexpr int max_capacity = 1'000'000;

// `ticket_types` are structs with `currency` and `amount`. The API writes an amount as a decimal.
template <class TicketType>
nlohmann::json show_json(const show& show, const std::vector<TicketType>& ticket_types)
{
    auto out = site::json_of(show);
    out.erase("poster_id");
    out["path"] = show.path();
    out["poster_path"] = show.poster_id ? nlohmann::json(show.poster_path()) : nlohmann::json();
    out["ticket_types"] = site::json_of(ticket_types);
    for (std::size_t i = 0; i < ticket_types.size(); ++i)
        out["ticket_types"][i]["amount"] = base::to_decimal_string(
            {ticket_types[i].amount, base::parse_currency(ticket_types[i].currency).value()});
    return out;
}

nlohmann::json staff_show_json(db::transaction& tx, const show& show)
{
    auto out = show_json(show, list_ticket_types(tx, show.show_id));
    out.update(site::json_of(load_show_status(tx, show)));
    return out;
}

nlohmann::json cancellation_json(db::transaction& tx, const show& show)
{
    const auto count = count_returns(tx, show.show_id);
    std::vector<base::money> sums;
    for (const auto& total : count.money)
        sums.push_back({total.amount, base::parse_currency(total.currency).value()});
    return {{"is_cancelled", show.is_cancelled()},
        {"people_to_notify", count_people_to_notify(tx, show.show_id)}, {"tickets", count.tickets},
        {"money", site::json_of(sums)}, {"is_refund_ordered", count.is_ordered},
        {"orders", site::json_of(load_refund_progress(tx, show.show_id))}};
}

ticket_type parse_ticket_type(site::body_reader& body)
{
    ticket_type out;
    out.ticket_type_id = body.optional_text("ticket_type_id", site::validate_uuid).value_or(base::uuid());
    out.title = body.text("title");
    out.currency = site::validate_one_of(body.text("currency"), body.field_path("currency"),
        {"RUB", "UAH", "USD", "EUR", "USDT", "TON", "XTR"});
    const auto price = base::parse_money(body.text("amount"), base::parse_currency(out.currency).value());
    if (!price)
        throw site::invalid(body.field_path("amount"), "Enter an amount such as 1500 or 1500.50.");
    out.amount = price->parts;
    out.capacity = body.optional_integer("capacity", 1, max_capacity);
    out.admits_to = body.optional_choice<admission_scope>("admits_to").value_or(out.admits_to);
    out.recording_days = body.optional_integer("recording_days", 0, max_recording_days);
    body.reject_unread_fields();
    return out;
}

// `poster` is still the file as it was sent.
show_input parse_show_input(const http::request& request, site::image_body upload)
{
    auto& body = upload.fields;
    show_input out;
    out.poster = std::move(upload.file);
    auto& show = out.details;
    show.show_id = site::path_uuid(request, "show_id");
    show.course_id = body.integer("course_id");
    show.title = body.text("title");
    show.description = body.optional_text("description").value_or("");
    show.starts_at = site::validate_time(body.text("starts_at"), "starts_at");
    show.ends_at = site::validate_time(body.text("ends_at"), "ends_at");
    show.time_zone = site::canonical_zone_name(body.text("time_zone"));
    show.is_online = body.optional_flag("is_online").value_or(false);
    show.is_live = body.optional_flag("is_live").value_or(false);
    show.recording_days =
        body.optional_integer("recording_days", 0, max_recording_days).value_or(show.recording_days);
    show.host = body.optional_text("host").value_or("");
    show.venue = body.optional_text("venue").value_or("");
    show.join_url = body.optional_text("join_url").value_or("");
    show.capacity = body.optional_integer("capacity", 1, max_capacity);
    show.audience = body.optional_choice<show_audience>("audience").value_or(show_audience::tickets);
    show.state = site::validate_choice_among(
        body.optional_text("state").value_or("draft"), "state", editable_show_states);
    out.version = body.optional_integer("version", 0, 1'000'000'000);
    for (auto& item : body.objects("ticket_types", max_ticket_types))
        out.ticket_types.push_back(parse_ticket_type(item));
    body.reject_unread_fields();
    return out;
}

async::task<http::response> list_shows_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto limit = query.limit(50, 100);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"shows", nlohmann::json::array()}, {"next_cursor", nullptr}};
        for (const auto& show :
            list_course_shows(tx, site::rights_of(viewer).viewable_courses(), limit + 1, skipped))
            if (std::ssize(out["shows"]) < limit)
                out["shows"].push_back(staff_show_json(tx, redact_for_staff(show, viewer)));
            else
                out["next_cursor"] = std::to_string(skipped + limit);
        return out;
    }));
}

async::task<http::response> get_show_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        return staff_show_json(tx, load_viewable_show(tx, viewer, id));
    }));
}

async::task<http::response> put_show_route(const context& ctx, http::request& request, const visitor& viewer)
{
    auto desired =
        parse_show_input(request, co_await site::read_image_body(viewer.user_id, request, poster_field.name));
    site::require_can_edit(site::rights_of(viewer), desired.details.course_id, "course_id");
    if (desired.poster && !desired.poster->empty())
        desired.poster =
            co_await site::reencode_image(viewer.user_id, poster_field, std::move(*desired.poster));
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(200, staff_show_json(tx, save_show(tx, viewer, by, desired)));
    });
}

async::task<http::response> delete_show_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        delete_draft(tx, viewer, by, id);
        return site::stored_response{204, {}};
    });
}

async::task<http::response> get_cancellation_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        return cancellation_json(tx, load_viewable_show(tx, viewer, id));
    }));
}

async::task<http::response> cancel_show_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::body_reader body(request);
    const bool refunds = body.flag("refund");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto show = cancel_show(tx, viewer, by, id);
        if (refunds)
            refund_show(tx, viewer, by, show);
        return site::json_response(200, cancellation_json(tx, show));
    });
}

async::task<http::response> own_shows_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"shows", nlohmann::json::array()}};
        for (auto show : list_visible_shows(tx, viewer.user_id)) {
            const auto viewer_admission = load_admission(tx, show.show_id, viewer.user_id);
            if (!viewer_admission.is_admitted)
                show.join_url.clear();
            if (viewer_admission.recording_days)
                show.join_url = ctx.site_url + show.live_path();
            out["shows"].push_back(show_json(show, list_ticket_offers(tx, show.show_id, viewer.user_id)));
            out["shows"].back()["tickets"] = viewer_admission.tickets;
        }
        return out;
    }));
}

} // namespace

std::vector<site::inner_route> show_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/v1/shows", by(list_shows_route)}, {"GET", "/v1/shows/{show_id}", by(get_show_route)},
        {"PUT", "/v1/shows/{show_id}", by(put_show_route)},
        {"DELETE", "/v1/shows/{show_id}", by(delete_show_route)},
        {"GET", "/v1/shows/{show_id}/cancellation", by(get_cancellation_route)},
        {"POST", "/v1/shows/{show_id}/cancellation", by(cancel_show_route)},
        {"GET", "/v1/me/shows", by(own_shows_route)}};
}

} // namespace coursegate::box_office
