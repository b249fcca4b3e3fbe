// The "Check-in" tab of a show, and its API. Each change is one transaction, and may be retried after a crash.
#include "domain/check_in/scanner_link.hpp"
#include "handlers/check_in/routes.hpp"
#include "handlers/event_header.hpp"
#include "storage/check_in/entrances.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/images/qr_code.hpp"
#include "coursegate/site/chart.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_input.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>
#include <utility>

namespace coursegate::box_office {
namespace {

bool can_view_attendees(const visitor& viewer, const show& show)
{
    return rights_of(viewer, site::right::students).can_view(show.course_id);
}

// The link allows scanning and may show names, so it is returned only to a user who could create the same entrance.
nlohmann::json entrance_json(db::transaction& tx, const context& ctx, const visitor& viewer, const show& show,
    const entrance& entrance)
{
    auto out = site::json_of(entrance);
    const bool has_link =
        (entrance.state == entrance_state::early || entrance.state == entrance_state::open) &&
        rights_of(viewer).can_edit(show.course_id) &&
        (!entrance.shows_attendee_names || can_view_attendees(viewer, show));
    out["url"] = has_link ? nlohmann::json(ctx.site_url + scanner_link_path(ctx.keys, entrance.entrance_id))
                          : nlohmann::json();
    if (has_link)
        record_link_viewer(tx, entrance.entrance_id, viewer.user_id);
    return out;
}

nlohmann::json invalid_entries_view(const std::vector<invalid_entry>& all, const texts::localizer& tr)
{
    auto out = site::json_of(all);
    for (std::size_t i = 0; i < all.size(); ++i)
        out[i].update({{"holder", all[i].name}, {"is_returned", all[i].reason == scan_verdict::returned},
            {"when", tr.format_time(all[i].scanned_at)},
            {"first_when", all[i].first_at ? tr.format_time(*all[i].first_at) : std::string()}});
    return out;
}

// null: nobody has checked in. A pause of more than an hour, such as a night, is left out.
nlohmann::json arrivals_chart_data(const site::page_translator& tr, const check_in_report& report)
{
    constexpr std::chrono::minutes quarter{15}, longest_pause{60};
    if (report.by_time.empty())
        return nullptr;
    site::chart chart{"arrivals", tr.text(texts::msg("Check-ins per 15 minutes")),
        tr.text(texts::msg("Time")), site::count_scale(tr), {}, {{tr.text(texts::msg("Checked in"))}}};
    auto next = report.by_time.front().since;
    for (const auto& interval : report.by_time)
        for (next = interval.since - next > longest_pause ? interval.since : next; next <= interval.since;
            next += quarter)
        {
            chart.points.push_back(
                {site::format_date_time(next, tr.page_reader).substr(11, 5), tr.format_time(next)});
            chart.series.front().values.emplace_back(next == interval.since ? interval.checked_in : 0);
        }
    return site::chart_json(chart);
}

// Times are in the show's time zone, as on the scanners.
nlohmann::json check_in_page_data(
    db::transaction& tx, const context& ctx, const visitor& viewer, const show& show)
{
    auto at_venue = reader_of(viewer);
    at_venue.time_zone = show.time_zone;
    const site::page_translator tr(ctx.pages, at_venue);
    const auto report = load_check_in_report(tx, show.show_id, can_view_attendees(viewer, show));
    nlohmann::json data{{"wide", true}, {"show_id", base::to_string(show.show_id)},
        {"header", event_header_data(ctx, viewer, show, "check_in")},
        {"zone", site::format_time_zone(tr, show.time_zone, show.starts_at)},
        {"nonce", base::to_string(base::new_uuid())},
        {"may_edit", rights_of(viewer).can_edit(show.course_id)},
        {"is_without_tickets", show.is_for_course() && show.is_online},
        {"is_closed", show.is_cancelled() || show.is_over(tr.now())}, {"in", report.checked_in},
        {"all", report.tickets}, {"has_entries", report.checked_in > 0},
        {"by_entrance", site::json_of(report.by_entrance)},
        {"duplicates", invalid_entries_view(report.duplicates, tr)},
        {"has_duplicates", !report.duplicates.empty()}, {"invalid", invalid_entries_view(report.invalid, tr)},
        {"has_invalid", !report.invalid.empty()}};
    data["arrivals"] = arrivals_chart_data(tr, report);
    for (const auto& entrance : list_entrances(tx, show.show_id)) {
        if (entrance.state == entrance_state::ended)
            continue;
        auto row = entrance_json(tx, ctx, viewer, show, entrance);
        row.update({{"window", {{base::name_of(entrance.state), true}}},
            {"opens", tr.format_time(entrance.opens_at)}, {"closes", tr.format_time(entrance.closes_at)}});
        if (row["url"].is_string()) {
            const auto qr = images::make_qr_code(row["url"].get<std::string>());
            row.update({{"qr_side", qr.side}, {"qr_path", images::svg_path_of(qr)}});
        }
        data["entrances"].push_back(std::move(row));
    }
    data["has_entrances"] = data.contains("entrances");
    if (data.contains("entrances"))
        data["entrances"].back()["is_newest"] = true;
    return data;
}

async::task<http::response> render_check_in_page(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto show_id = site::path_uuid(request, "id");
    auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        return check_in_page_data(tx, ctx, viewer, load_viewable_show(tx, viewer, show_id));
    });
    data["error"] = error;
    co_return to_response(
        ctx.pages.render_content("admin_event_check_in", data, reader_of(viewer)), error.empty() ? 200 : 422);
}

async::task<http::response> check_in_page(const context& ctx, http::request& request, const visitor& viewer)
{
    return render_check_in_page(ctx, request, viewer, {});
}

async::task<http::response> handle_add_entrance(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto title = form.text("title");
    const auto idempotency_key = site::form_idempotency_key(viewer, request, form);
    form.reject_unread_fields();
    auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            site::run_idempotent(tx, ctx.keys, idempotency_key, [&] {
                const auto show = lock_editable_show(tx, viewer, show_id);
                add_entrance(
                    tx, ctx.keys, viewer.as_actor(request), show, title, can_view_attendees(viewer, show));
                return site::stored_response{204, {}};
            });
        }));
    if (!error.empty())
        co_return co_await render_check_in_page(ctx, request, viewer, std::move(error));
    co_return http::response::redirect("/admin/events/" + base::to_string(show_id) + "/entrances");
}

async::task<http::response> handle_revoke_scanner_link(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto entrance_id = site::path_uuid(request, "entrance_id");
    site::submitted_form(request).reject_unread_fields();
    co_await ctx.db.transact([&](db::transaction& tx) {
        revoke_scanner_link(
            tx, viewer.as_actor(request), lock_editable_show(tx, viewer, show_id), entrance_id);
    });
    co_return http::response::redirect("/admin/events/" + base::to_string(show_id) + "/entrances");
}

async::task<http::response> list_entrances_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto show = load_viewable_show(tx, viewer, show_id);
        nlohmann::json out{{"entrances", nlohmann::json::array()},
            {"report", site::json_of(load_check_in_report(tx, show_id, can_view_attendees(viewer, show)))}};
        for (const auto& entrance : list_entrances(tx, show_id))
            out["entrances"].push_back(entrance_json(tx, ctx, viewer, show, entrance));
        return out;
    });
    co_return http::response::json(200, found);
}

async::task<http::response> add_entrance_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::body_reader body(request);
    const auto title = body.text("title");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto show = lock_editable_show(tx, viewer, show_id);
        return site::json_response(
            201, entrance_json(tx, ctx, viewer, show,
                     add_entrance(tx, ctx.keys, by, show, title, can_view_attendees(viewer, show))));
    });
}

async::task<http::response> revoke_scanner_link_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    const auto entrance_id = site::path_uuid(request, "entrance_id");
    site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        revoke_scanner_link(tx, by, lock_editable_show(tx, viewer, show_id), entrance_id);
        return site::stored_response{204, {}};
    });
}

} // namespace

std::vector<site::inner_route> check_in_admin_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/events/{id}/entrances", by(check_in_page)},
        {"POST", "/admin/events/{id}/entrances", by(handle_add_entrance)},
        {"POST", "/admin/events/{id}/entrances/{entrance_id}/end", by(handle_revoke_scanner_link)},
        {"GET", "/v1/shows/{show_id}/entrances", by(list_entrances_route)},
        {"POST", "/v1/shows/{show_id}/entrances", by(add_entrance_route)},
        {"DELETE", "/v1/shows/{show_id}/entrances/{entrance_id}", by(revoke_scanner_link_route)},
    };
}

} // namespace coursegate::box_office
