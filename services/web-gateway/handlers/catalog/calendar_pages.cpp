#include "handlers/catalog/calendar_pages.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/unlock_preview.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/unlock_dates.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// The form as typed.
struct calendar_input : rule_place
{
    std::string not_before{};
    std::string every_days{};
    std::string reason{};
};

struct calendar_view
{
    web_gateway::course course;
    media_catalog media;
    course_summary summary;
    course_calendar dates;      // in the order of the course
    course_calendar past_dates; // only in a preview: the new dates that have already passed
    rule_impact gains;          // only in a preview
    site::contact_links links;
};

calendar_view load_calendar_view(db::transaction& tx, std::int64_t course_id, const char* field)
{
    calendar_view out;
    out.course = require_course(tx, course_id, field);
    out.media = load_media_catalog(tx, out.course);
    out.summary = load_course_summary(tx, course_id);
    out.dates = dates_in_course(load_unlock_dates(tx, course_id), out.media.structure);
    return out;
}

calendar_view preview_calendar_change(db::transaction& tx, const visitor& viewer, bool sees_everybody,
    std::int64_t course_id, const calendar_change& change)
{
    auto out = load_calendar_view(tx, course_id, "course_id");
    require_structure(tx, out.media, out.course, "course_id");
    const auto stored = out.dates;
    out.dates = dates_in_course(change_calendar(stored, out.media.structure, change), out.media.structure);
    for (const auto& date : out.dates)
        if (date.not_before <= base::now() && std::ranges::count(stored, date) == 0)
            out.past_dates.push_back(date);
    const auto rules = load_access_rules(tx, course_id);
    const auto redated = with_unlock_dates(out.media.structure, out.dates);
    out.gains = compute_rule_impact(tx, out.course, out.media, rules, rules, sees_everybody,
        visible_names_limit(viewer, course_id), &redated);
    out.links = {tx, viewer, out.gains.people, &affected_person::user_id};
    return out;
}

// Keeps the dates of modules and lessons that have left the course, because they may return.
calendar_view save_calendar_change(
    db::transaction& tx, const actor& by, std::int64_t course_id, const calendar_change& change)
{
    lock_course(tx, course_id);
    auto out = load_calendar_view(tx, course_id, "course_id");
    require_structure(tx, out.media, out.course, "course_id");
    const auto dates = change_calendar(load_unlock_dates(tx, course_id), out.media.structure, change);
    put_unlock_dates(tx, by, course_id, dates);
    out.dates = dates_in_course(dates, out.media.structure);
    return out;
}

std::string time_zone_of_author(const visitor& viewer)
{
    return site::is_time_zone(viewer.time_zone) ? viewer.time_zone : "UTC";
}

calendar_change validate_calendar_input(const calendar_input& entered, const visitor& viewer)
{
    calendar_change out{entered.scope, entered.scope_id, {}, {}, time_zone_of_author(viewer)};
    if (entered.not_before.empty())
        return out;
    // When daylight saving time ends, a local time occurs twice. The lesson unlocks at the first occurrence.
    out.not_before = site::validate_time_input(
        {entered.not_before, out.time_zone, site::time_occurrence::first}, "not_before");
    if (!entered.every_days.empty())
        out.every_days =
            static_cast<int>(validate_number(entered.every_days, "every_days", 1, max_days_between_modules));
    return out;
}

nlohmann::json calendar_page_json(gateway& app, const visitor& viewer, const calendar_view& view,
    const calendar_input& entered, bool links_dates)
{
    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, view.course, view.summary, "lessons", viewer);
    data["back_path"] = path_of_rule_place(view.course.id, view.media, entered, "");
    data["place"] = entered.scope_key;
    data["not_before"] = entered.not_before;
    data["every_days"] = entered.every_days;
    data["reason"] = entered.reason;
    data["has_dates"] = !view.dates.empty();
    for (const auto& date : view.dates) {
        nlohmann::json item{{"scope_label", scope_label(tr, view.media, date.scope, date.scope_id)},
            {"date", tr.with_full_dates().format_event_time(date.not_before)},
            {"is_past", std::ranges::count(view.past_dates, date) > 0}};
        if (links_dates)
            item["edit_path"] = path_of_course(view.course.id) +
                                "/calendar?place=" + std::string(base::name_of(date.scope)) + ":" +
                                std::to_string(date.scope_id);
        data["dates"].push_back(std::move(item));
    }
    return data;
}

http::response render_calendar_form(gateway& app, const visitor& viewer, const calendar_view& view,
    const calendar_input& entered, const std::string& error)
{
    const page_translator tr(app.pages, viewer);
    auto data = calendar_page_json(app, viewer, view, entered, /*links_dates=*/true);
    data["form_error"] = error;
    data["where"] = scope_label(tr, view.media, entered.scope, entered.scope_id);
    data["is_course"] = entered.scope == rule_scope::course;
    data["can_shift"] =
        entered.scope == rule_scope::course && first_module_date(view.dates, view.media.structure);
    data["can_repeat"] = entered.scope != rule_scope::lesson;
    data["zone"] = site::format_time_zone(tr, time_zone_of_author(viewer), tr.now());
    return render_admin_page(
        app, viewer, courses_path, "course_calendar", std::move(data), error.empty() ? 200 : 422);
}

http::response render_calendar_impact(
    gateway& app, const visitor& viewer, const calendar_view& view, const calendar_input& entered)
{
    auto data = calendar_page_json(app, viewer, view, entered, /*links_dates=*/false);
    data["outlasts_access"] = std::ranges::any_of(
        view.dates, [&](const unlock_date_entry& date) { return view.course.has_ended(date.not_before); });
    data["has_past_dates"] = !view.past_dates.empty();
    const page_translator tr(app.pages, viewer);
    add_lock_offer(data, tr, viewer, view.course.id, view.gains);
    add_impact_data(
        data, tr, view.media, view.gains, view.links, visible_names_limit(viewer, view.course.id) > 0);
    return render_admin_page(app, viewer, courses_path, "calendar_impact", std::move(data));
}

std::string validate_calendar_zone(const std::optional<std::string>& entered_zone, const visitor& viewer)
{
    if (entered_zone && !site::is_time_zone(*entered_zone))
        throw invalid("time_zone", "This must be the IANA name of a time zone, such as Europe/Berlin.");
    return entered_zone.value_or(time_zone_of_author(viewer));
}

nlohmann::json unlock_dates_json(const course_calendar& dates)
{
    auto out = nlohmann::json::array();
    for (const auto& date : dates)
        out.push_back({{"scope", base::name_of(date.scope)}, {"scope_id", date.scope_id},
            {"unlock_not_before", base::to_iso8601(date.not_before)}});
    return out;
}

} // namespace

async::task<http::response> course_calendar_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return load_calendar_view(tx, id, "course"); });
    calendar_input current{parse_rule_place(std::string(request.query.get("place").value_or("course")), id)};
    const auto* date = find_unlock_date(view.dates, current.scope, current.scope_id);
    const auto first = first_module_date(view.dates, view.media.structure);
    if (current.scope == rule_scope::course && first)
        date = &*first;
    else if (current.scope == rule_scope::course)
        current.every_days = "7";
    if (date != nullptr)
        current.not_before = site::to_time_input(date->not_before, time_zone_of_author(viewer)).local;
    co_return render_calendar_form(app, viewer, view, current, "");
}

// The preview only reads. Saving is one transaction. A crash before COMMIT changes nothing; after COMMIT the dates
// are stored and their event is in the outbox.
async::task<http::response> course_calendar_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request);
    const bool saves = submitted.text("step") == "save";
    const bool locks = read_lock_option(submitted, viewer, id);
    calendar_input entered{parse_rule_place(submitted.text("place"), id)};
    entered.not_before = submitted.text("not_before");
    entered.every_days = submitted.text_or("every_days", "");
    entered.reason = submitted.text_or("reason", "");
    submitted.reject_unread_fields();
    calendar_view view;
    auto work = [&]() -> async::task<void> {
        const auto change = validate_calendar_input(entered, viewer);
        auto by = viewer.as_actor(request);
        if (const auto reason = validate_line(entered.reason, "reason", 500); !reason.empty())
            by.reason = reason;
        if (saves)
            view = co_await app.db.transact([&](db::transaction& tx) {
                if (locks) {
                    lock_course(tx, id);
                    lock_lessons(tx, by, id,
                        preview_calendar_change(tx, viewer, /*sees_everybody=*/false, id, change).gains);
                }
                return save_calendar_change(tx, by, id, change);
            });
        else
            view = co_await app.db.snapshot([&](db::transaction& tx) {
                return preview_calendar_change(tx, viewer, rights_of(viewer).sees_all, id, change);
            });
    };
    const auto error_text = co_await catch_form_error_text(app.pages, viewer, work());
    if (error_text.empty() && saves)
        co_return http::response::redirect(path_of_rule_place(id, view.media, entered, "dates"));
    if (error_text.empty())
        co_return render_calendar_impact(app, viewer, view, entered);
    view =
        co_await app.db.snapshot([&](db::transaction& tx) { return load_calendar_view(tx, id, "course"); });
    co_return render_calendar_form(app, viewer, view, entered, error_text);
}

async::task<http::response> put_unlock_dates_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    calendar_change change;
    change.scope = body.choice<rule_scope>("scope");
    change.scope_id = validate_scope_id(id, change.scope, body.optional_integer("scope_id"));
    const auto date = body.nullable_text("unlock_not_before");
    change.every_days = body.optional_integer("every_days", 1, max_days_between_modules);
    change.time_zone = validate_calendar_zone(body.optional_text("time_zone"), call.viewer);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    if (!date)
        throw request_error(error_kind::invalid, slug::missing_field,
            "The date is required. Send null to remove it.", "unlock_not_before");
    if (*date)
        change.not_before = validate_time(**date, "unlock_not_before");
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        nlohmann::json out;
        out["dates"] = unlock_dates_json(save_calendar_change(tx, call.by, id, change).dates);
        return json_response(200, out);
    });
}

async::task<http::response> unlock_date_preview_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader query(call.request);
    calendar_change change;
    const auto scope_name = query.required_text("scope");
    const auto scope_id = query.id("scope_id");
    change.not_before = query.text("unlock_not_before", validate_time);
    if (const auto days = query.text("every_days"))
        change.every_days =
            static_cast<int>(validate_number(*days, "every_days", 1, max_days_between_modules));
    change.time_zone = validate_calendar_zone(query.text("time_zone"), call.viewer);
    query.reject_unread_fields();
    require_can_edit(call.staff.rights, id, "course_id"); // the response names people
    change.scope = validate_rule_scope(scope_name);
    change.scope_id = validate_scope_id(id, change.scope, scope_id);
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) {
        return preview_calendar_change(tx, call.viewer, call.staff.rights.sees_all, id, change);
    });
    auto out = impact_json(view.gains, view.links);
    out["dates"] = unlock_dates_json(view.dates);
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
