#include "handlers/people/student_expiry.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/people/student_expiry.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

// What the student has bought or was given, by its cause and end: a module's lessons are one entry.
struct entitlement_group
{
    std::string cause;
    std::optional<base::time_point> until{};
    bool is_whole_course = false;

    bool operator<(const entitlement_group& other) const
    {
        return std::tie(cause, until, is_whole_course) <
               std::tie(other.cause, other.until, other.is_whole_course);
    }
};

// The entitlements that outlast the student's own expiry date, each with its number of lessons. All of them if the
// student has no such date.
std::map<entitlement_group, int> entitlements_past_expiry(const courses::student_course& enrolled_course)
{
    std::map<entitlement_group, int> out;
    for (const auto& e : enrolled_course.entitlements)
        if (!enrolled_course.own_end || !e.until || *e.until > *enrolled_course.own_end)
            ++out[{e.cause, e.until, e.lesson_id == 0}];
    return out;
}

std::string describe_entitlement(const site::page_translator& tr, const entitlement_group& group, int lessons)
{
    auto subject = group.is_whole_course ? tr.text(msg("Entire course"))
                                         : tr.plural(msg("{n} lesson"), msg("{n} lessons"), lessons);
    if (!group.cause.empty())
        subject += " (" + tr.text(group.cause) + ")";
    return group.until
               ? tr.text(msg("{what}: available until {date}, regardless of this setting."),
                     {{"what", subject}, {"date", tr.format_last_day(*group.until)}})
               : tr.text(msg("{what}: remains available, regardless of this setting."), {{"what", subject}});
}

// The unlocked lessons that the student's expiry date applies to. Purchases and gifts keep their own dates.
std::int64_t count_expiring_lessons(const courses::student_course& enrolled_course)
{
    return std::ranges::count_if(enrolled_course.lessons, [](const auto& lesson) {
        return std::ranges::any_of(lesson.grants, [](const courses::trail_grant& g) {
            return g.state == courses::grant_state::confirmed && g.entitled_by.empty() && !g.is_revoked;
        });
    });
}

std::string format_expiry_date(const courses::student_course& enrolled_course, const reader& viewer)
{
    return enrolled_course.own_end
               ? site::format_iso_date(texts::within_last_day(*enrolled_course.own_end), viewer)
               : std::string();
}

nlohmann::json expiry_api_json(const courses::student_course& enrolled_course)
{
    nlohmann::json out{{"course_id", enrolled_course.course.id},
        {"access_until", site::json_of(enrolled_course.own_end)},
        {"course_access_until", site::json_of(enrolled_course.course.access_until)},
        {"stays_open", nlohmann::json::array()}};
    for (const auto& [held, lessons] : entitlements_past_expiry(enrolled_course))
        out["stays_open"].push_back({{"cause", held.cause}, {"until", site::json_of(held.until)},
            {"lessons", held.is_whole_course ? nlohmann::json() : nlohmann::json(lessons)}});
    return out;
}

} // namespace

nlohmann::json student_expiry_json(const site::page_translator& tr,
    const courses::student_course& enrolled_course, const student_expiry_input& refused)
{
    const bool is_refused = refused.course_id == enrolled_course.course.id;
    nlohmann::json out;
    out["is_refused"] = is_refused;
    out["last_day"] = is_refused ? refused.last_day : format_expiry_date(enrolled_course, tr.page_reader);
    out["end_reason"] = is_refused ? refused.reason : std::string();
    out["own_end"] = enrolled_course.own_end ? tr.format_last_day(*enrolled_course.own_end) : std::string();
    out["course_end"] = enrolled_course.course.access_until
                            ? tr.format_last_day(*enrolled_course.course.access_until)
                            : std::string();
    out["own_expiry_text"] = tr.text(entitlements_past_expiry(enrolled_course).empty()
                                         ? msg("access until {date}")
                                         : msg("access until {date}, except purchases and gifts"),
        {{"date", out["own_end"].get<std::string>()}});
    out["expiring_lessons"] = tr.number(count_expiring_lessons(enrolled_course));
    out["outlasting"] = nlohmann::json::array();
    for (const auto& [held, lessons] : entitlements_past_expiry(enrolled_course))
        out["outlasting"].push_back({{"sentence", describe_entitlement(tr, held, lessons)}});
    return out;
}

async::task<void> submit_student_expiry(
    gateway& app, http::request& request, const visitor& viewer, student_expiry_input& sent)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    sent.course_id = submitted.id("course");
    sent.last_day = submitted.text("access_until");
    sent.reason = submitted.text_or("reason", "");
    const bool removes = submitted.text("intent") == "remove";
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    const auto day = site::parse_day_range(sent.last_day, reader_of(viewer));
    if (!removes && !day)
        throw invalid("access_until", input::error_message{std::string(msg("Select an end date.")), {}});
    co_await app.db.transact([&](db::transaction& tx) {
        std::optional<base::time_point> until;
        if (!removes) // the last second of the day in the calendar of `viewer`, as for a course
            until = texts::within_last_day(day->to);
        set_student_expiry(tx, staff_member_of(viewer), by, id, sent.course_id, until);
    });
}

async::task<http::response> student_expiry_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    const auto course_id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        return expiry_api_json(require_student_course(tx, call.staff, id, course_id));
    });
    co_return http::response::json(200, found);
}

async::task<http::response> update_student_expiry_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    const auto course_id = path_id(call.request, "course_id");
    body_reader body(call.request);
    std::optional<base::time_point> until;
    if (call.request.method == "PUT")
        until = validate_time(body.text("access_until"), "access_until");
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return json_response(
            200, expiry_api_json(set_student_expiry(tx, call.staff, call.by, id, course_id, until)));
    });
}

} // namespace coursegate::web_gateway
