// The "Attendees" tab of a show, with manual check-in, and its API.
#include "handlers/event_header.hpp"
#include "handlers/reports/routes.hpp"
#include "storage/check_in/manual_check_in.hpp"
#include "storage/reports/attendees.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/audience.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::box_office {
namespace {

using texts::msg;

constexpr int attendees_per_page = 100;

// What the page's URL asks for. The check-in forms carry it along.
struct attendee_query
{
    attendee_segment segment{};
    std::string text{};
    int offset = 0;

    std::string at_offset(int new_offset) const
    {
        return segment.query() + (text.empty() ? "" : "&q=" + base::percent_encode(text)) +
               (new_offset == 0 ? "" : "&cursor=" + std::to_string(new_offset));
    }
};

attendee_query parse_attendee_query(const http::request& request)
{
    site::query_reader query(request);
    const attendee_query out{{query.choice<attendee_status>("status").value_or(attendee_status::registered),
                                 query.choice<purchase_filter>("bought")},
        site::validate_line(query.text("q").value_or(""), "q", 100), query.offset()};
    query.reject_unread_fields();
    return out;
}

// Each chip keeps the choice of the other group. A second click on a purchase chip clears it.
nlohmann::json filter_chips(const site::page_translator& tr, const show& show,
    const std::vector<participant>& people, const attendee_segment& selected, bool with_purchases)
{
    const auto count = [&](const attendee_segment& segment) {
        return std::ranges::count_if(
            people, [&](const participant& person) { return segment.contains(person); });
    };
    const auto chip = [&](std::string_view label, const attendee_segment& segment, bool is_chosen) {
        const auto target = is_chosen ? attendee_segment{segment.status} : segment;
        return nlohmann::json{{"label", tr.text(label)}, {"count", tr.number(count(segment))},
            {"is_chosen", is_chosen}, {"query", target.query()}};
    };
    nlohmann::json out;
    const auto add_status = [&](std::string_view label, attendee_status status, bool applies) {
        if (applies || selected.status == status)
            out["statuses"].push_back(chip(label, {status, selected.bought}, selected.status == status));
    };
    const bool has_begun =
        count({attendee_status::attended}) > 0 || (!show.is_cancelled() && show.starts_at <= tr.now());
    add_status(msg("Registered"), attendee_status::registered, /*applies=*/true);
    add_status(msg("Attended"), attendee_status::attended, has_begun);
    add_status(msg("No-shows"), attendee_status::no_show, has_begun);
    add_status(msg("Waitlist"), attendee_status::waitlist, count({attendee_status::waitlist}) > 0);
    if (with_purchases)
        out["purchases"] = {
            {"chips", {chip(msg("Bought other products"), {selected.status, purchase_filter::yes},
                           selected.bought == purchase_filter::yes),
                          chip(msg("No other purchases"), {selected.status, purchase_filter::no},
                              selected.bought == purchase_filter::no)}}};
    return out;
}

// Any watch time counts as at least one minute.
std::string format_watched_minutes(const std::optional<std::int64_t>& seconds)
{
    return seconds ? std::to_string(std::max<std::int64_t>((*seconds + 30) / 60, 1)) : std::string();
}

nlohmann::json attendee_data(const texts::localizer& tr, const attendee_row& attendee)
{
    nlohmann::json out{{"ticket_id", base::to_string(attendee.ticket_id)}, {"email", attendee.email},
        {"kind", attendee.kind}, {"number", attendee.number == 0 ? "" : std::to_string(attendee.number)},
        {"has_entrance", attendee.has_entrance}, {"is_in_today", attendee.is_in_today},
        {"came", attendee.checked_in_at ? tr.format_time(*attendee.checked_in_at) : std::string()},
        {"live", format_watched_minutes(attendee.live_seconds)},
        {"replayed", format_watched_minutes(attendee.recording_seconds)},
        {"stars", attendee.stars ? std::to_string(*attendee.stars) : ""}, {"feedback", attendee.feedback}};
    if (attendee.missed_free_event_count > 0)
        out["missed"] = tr.plural(msg("Registered for {n} other free event and never attended"),
            msg("Registered for {n} other free events and never attended"), attendee.missed_free_event_count);
    return out;
}

void add_attendee_rows(nlohmann::json& data, db::transaction& tx, const texts::localizer& tr,
    const visitor& viewer, const show& show, const std::vector<participant>& people,
    const attendee_query& params)
{
    attendee_filter filter{.text = params.text, .limit = attendees_per_page + 1, .offset = params.offset};
    filter.people.emplace();
    for (const auto& person : people)
        if (params.segment.contains(person))
            filter.people->push_back(person.user_id);
    if (params.segment.status == attendee_status::registered && !params.segment.bought)
        filter.people->emplace_back(); // a nil id includes the tickets of deleted accounts, which still admit
    auto rows = list_attendees(tx, viewer, show.show_id, filter);
    if (site::drop_extra_row(rows, attendees_per_page))
        data["more"] = params.at_offset(params.offset + attendees_per_page);
    data["any"] = !rows.empty();
    const site::contact_links links(tx, viewer, rows, &attendee_row::user_id);
    for (const auto& attendee : rows) {
        auto row = attendee_data(tr, attendee);
        links.add_to(row, attendee.user_id, attendee.name);
        const auto person =
            std::ranges::find(people, attendee.user_id.value_or(base::uuid()), &participant::user_id);
        row["has_bought"] = person != people.end() && person->has_bought;
        data["attendees"].push_back(std::move(row));
    }
}

nlohmann::json attendees_page_data(db::transaction& tx, const context& ctx, const visitor& viewer,
    const show& show, const attendee_query& params)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto may_edit = [&](site::right required_right) {
        return site::rights_of(viewer, required_right).can_edit(show.course_id);
    };
    const site::audience_filter buyers{{{"event_buyers", base::to_string(show.show_id)}}};
    const bool with_purchases = site::find_audience(tx, viewer, buyers, site::audience_use::list).has_value();
    if (!with_purchases && params.segment.bought)
        throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
            "The sales permission is required.", "bought");
    const auto people = list_participants(tx, show.show_id, with_purchases);
    const bool is_check_in_time = is_check_in_open(tx, show);
    const bool is_open = show.state == show_state::announced && !show.is_over(tr.now());
    auto data = filter_chips(tr, show, people, params.segment, with_purchases);
    data.update(
        {{"wide", true}, {"title", show.title}, {"header", event_header_data(ctx, viewer, show, "attendees")},
            {"path", show.staff_path() + "/people"}, {"here_query", params.at_offset(params.offset)},
            {"q", params.text}, {"status", base::name_of(params.segment.status)},
            {"bought", params.segment.bought ? base::name_of(*params.segment.bought) : ""},
            {"may_check_in", is_check_in_time && may_edit(site::right::sales)},
            {"awaits_check_in", is_open && !show.is_online && !is_check_in_time},
            {"may_add_guest", is_open && !show.is_for_course() && may_edit(site::right::free_access)},
            {"is_for_course", show.is_for_course() && show.is_online && !show.capacity}});
    // Check-in times are in the show's time zone, as on the scanners.
    const texts::localizer at_venue(ctx.pages.translations(), {viewer.language, show.time_zone});
    add_attendee_rows(data, tx, at_venue, viewer, show, people, params);
    data["has_people"] = !people.empty() || data["any"] == true;
    if (params.text.empty()) // "Message" and "Export" ignore the search text, so a search hides them
        data["audience_actions"] =
            site::audience_actions(tx, viewer, params.segment.audience_terms(show.show_id));
    data["has_no_arrivals"] = params.segment.status == attendee_status::no_show &&
                              std::ranges::none_of(people, &participant::has_attended);
    for (const auto& order : list_orders_without_ticket(tx, show.show_id))
        data["orders_without_ticket"].push_back({{"order_id", base::to_string(order.order_id)},
            {"email", order.email}, {"paid", tr.time_ago(order.paid_at)}});
    data["any_without_ticket"] = data.contains("orders_without_ticket");
    return data;
}

async::task<http::response> render_attendees_page(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto params = parse_attendee_query(request);
    auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return attendees_page_data(tx, ctx, viewer, load_viewable_show(tx, viewer, show_id), params);
    });
    data["error"] = error;
    co_return to_response(
        ctx.pages.render_content("event_attendees", data, reader_of(viewer)), error.empty() ? 200 : 422);
}

async::task<http::response> attendees_page(const context& ctx, http::request& request, const visitor& viewer)
{
    return render_attendees_page(ctx, request, viewer, {});
}

// One transaction, which may be sent again after a crash.
async::task<http::response> handle_manual_check_in(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto ticket_id = site::path_uuid(request, "ticket_id");
    const auto params = parse_attendee_query(request);
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto show = load_viewable_show(tx, viewer, show_id);
            site::require_can_edit(viewer, show.course_id);
            site::require_can_view(site::rights_of(viewer, site::right::students), show.course_id);
            if (request.path.ends_with("/undo-check-in"))
                undo_check_in(tx, by, show, ticket_id);
            else
                check_in_ticket(
                    tx, by, show, ticket_id, ctx.pages.text(viewer.language, msg("Attendee list")));
        }));
    if (!error.empty())
        co_return co_await render_attendees_page(ctx, request, viewer, std::move(error));
    co_return http::response::redirect("/admin/events/" + base::to_string(show_id) + "/people" +
                                       params.at_offset(params.offset) + "#ticket-" +
                                       base::to_string(ticket_id));
}

async::task<http::response> list_attendees_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader query(request);
    attendee_filter filter;
    filter.text = site::validate_line(query.text("q").value_or(""), "q", 100);
    const auto absent_param = query.text("absent").value_or("false");
    site::validate_one_of(absent_param, "absent", {"true", "false"});
    filter.only_absent = absent_param == "true";
    filter.after = query.number("cursor").value_or(0);
    const auto limit = query.limit(attendees_per_page, 500);
    filter.limit = limit + 1;
    query.reject_unread_fields();
    const auto out = co_await ctx.db.snapshot([&](db::transaction& tx) {
        load_viewable_show(tx, viewer, show_id);
        const auto rows = list_attendees(tx, viewer, show_id, filter);
        auto result = site::list_response(
            "attendees", std::vector<attendee>(rows.begin(), rows.end()), limit, &attendee::number);
        result.update(site::json_of(load_attendance(tx, show_id)));
        result["orders_without_ticket"] = site::json_of(list_orders_without_ticket(tx, show_id));
        return result;
    });
    co_return http::response::json(200, out);
}

} // namespace

std::vector<site::inner_route> attendee_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/events/{id}/people", by(attendees_page)},
        {"POST", "/admin/events/{id}/people/{ticket_id}/check-in", by(handle_manual_check_in)},
        {"POST", "/admin/events/{id}/people/{ticket_id}/undo-check-in", by(handle_manual_check_in)},
        {"GET", "/v1/shows/{show_id}/attendees", by(list_attendees_route)},
    };
}

} // namespace coursegate::box_office
