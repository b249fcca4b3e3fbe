// The "Attendees" tab of a show, its CSV export and its API.
#include "handlers/event_header.hpp"
#include "handlers/reports/routes.hpp"
#include "storage/reports/attendees.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

using texts::say;

constexpr int attendees_per_page = 100;

struct attendee_list
{
    show details;
    std::vector<attendee> attendees;
    attendance counts;
    std::vector<order_without_ticket> without_ticket;
};

attendee_filter parse_attendee_filter(site::query_reader& query)
{
    attendee_filter out;
    out.text = site::validate_line(query.text("q").value_or(""), "q", 100);
    const auto absent = query.text("absent").value_or("false");
    if (absent != "true" && absent != "false")
        throw site::invalid("absent", "Must be true or false.");
    out.only_absent = absent == "true";
    out.after = query.number("cursor").value_or(0);
    return out;
}

async::task<attendee_list> load_attendee_list(
    const context& ctx, const visitor& who, base::uuid show_id, attendee_filter search)
{
    auto body = [&](db::transaction& tx) {
        attendee_list out;
        out.details = load_viewable_show(tx, who, show_id);
        // The CSV route itself requires only the export permission.
        site::require_can_view(site::rights_of(who, site::right::students), out.details.course_id);
        out.attendees = list_attendees(tx, show_id, search);
        out.counts = load_attendance(tx, show_id);
        out.without_ticket = list_orders_without_ticket(tx, show_id);
        return out;
    };
    co_return co_await ctx.db.snapshot(body);
}

async::task<http::response> attendees_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    auto search = parse_attendee_filter(query);
    query.reject_unread_fields();
    search.limit = attendees_per_page + 1;
    auto people = co_await load_attendee_list(ctx, who, site::path_uuid(request, "id"), search);
    const site::page_translator tr(ctx.pages, who);
    const auto& s = people.details;
    const auto same_search =
        "?q=" + base::percent_encode(search.text) + (search.only_absent ? "&absent=true" : "");
    auto data = site::json_of(people.counts);
    data.update({{"show_id", base::to_string(s.show_id)}, {"title", s.title},
        {"header", event_header_data(ctx, who, s, "attendees")}, {"tab", {{"live", s.has_studio()}}},
        {"path", s.staff_path() + "/people"}, {"q", search.text}, {"only_absent", search.only_absent},
        {"has_begun", !s.is_cancelled() && s.starts_at <= tr.now()},
        {"has_tabs", site::rights_of(who, site::right::sales).can_view(s.course_id)},
        {"has_tickets", people.counts.tickets > 0}, {"has_absent_free", people.counts.absent_free > 0},
        {"has_scans", people.counts.absent < people.counts.tickets}, {"any", !people.attendees.empty()},
        {"is_for_course", s.is_for_course() && s.is_online && !s.places},
        {"any_without_ticket", !people.without_ticket.empty()}});
    if (site::rights_of(who, site::right::exports).can_view(s.course_id))
        data["csv"] = s.staff_path() + "/people/csv" + same_search;
    if (site::drop_extra_row(people.attendees, attendees_per_page))
        data["more"] = same_search + "&cursor=" + std::to_string(people.attendees.back().number);
    for (const auto& h : people.attendees) {
        auto row = site::json_of(h);
        row["came"] = h.came_at ? tr.format_time(*h.came_at) : std::string();
        if (h.free_places_missed > 0)
            row["missed"] = tr.plural(say("Registered for {n} other free event and never attended"),
                say("Registered for {n} other free events and never attended"), h.free_places_missed);
        data["holders"].push_back(std::move(row));
    }
    for (const auto& o : people.without_ticket)
        data["without_ticket"].push_back({{"order_id", base::to_string(o.order_id)}, {"email", o.email},
            {"paid", tr.time_ago(o.paid_at)}});
    auto part = ctx.pages.render_content("event_attendees", data, reader_of(who));
    part.is_wide = true;
    co_return to_response(part);
}

async::task<http::response> export_attendees_csv(
    const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto search = parse_attendee_filter(query);
    query.reject_unread_fields();
    const auto people = co_await load_attendee_list(ctx, who, site::path_uuid(request, "id"), search);
    const site::page_translator tr(ctx.pages, who);
    const site::csv_writer csv(who.language);
    auto out = csv.format_row({tr.text(say("Ticket")), tr.text(say("Name")), tr.text(say("Email")),
        tr.text(say("Ticket type")), tr.text(say("Check-in time"))});
    for (const auto& h : people.attendees)
        out += csv.format_row({std::to_string(h.number), h.name, h.email, h.kind,
            h.came_at ? base::to_iso8601(*h.came_at) : std::string()});
    co_return site::csv_response("event-" + std::to_string(people.details.number) + ".csv", std::move(out));
}

async::task<http::response> list_attendees_route(
    const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    auto search = parse_attendee_filter(query);
    const auto limit = query.limit(attendees_per_page, 500);
    query.reject_unread_fields();
    search.limit = limit + 1;
    const auto people = co_await load_attendee_list(ctx, who, site::path_uuid(request, "show_id"), search);
    auto out = site::list_response("holders", people.attendees, limit, &attendee::number);
    out.update(site::json_of(people.counts));
    out["without_ticket"] = site::json_of(people.without_ticket);
    co_return http::response::json(200, out);
}

} // namespace

std::vector<site::inner_route> attendee_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/events/{id}/people", by(attendees_page)},
        {"GET", "/admin/events/{id}/people/csv", by(export_attendees_csv)},
        {"GET", "/v1/shows/{show_id}/holders", by(list_attendees_route)},
    };
}

} // namespace coursegate::box_office
