#include "handlers/student/progress_refresh.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/accounts/stepik_tokens.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/stepik_progress.hpp"
#include "storage/student/recent_progress_refreshes.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

namespace {

// Any site can make a browser follow a link, and each refresh takes a call from all courses' Stepik budget.
constexpr int max_refreshes_per_hour = 60;

} // namespace

// Nothing tells us of an enrollment in a course without a gradebook. A student without any course waits for no sweep either.
std::map<std::int64_t, base::uuid> look_for_new_courses(
    db::transaction& tx, const actor& by, const student_snapshot& view)
{
    const auto without_gradebook = courses_using_student_tokens(tx);
    std::map<std::int64_t, base::uuid> out;
    // Half of the limit stays for the links of lessons.
    const int allowed = max_refreshes_per_hour / 2 -
                        load_recent_refreshes(tx, view.student.stepik_user_id.value_or(0), 0).in_last_hour;
    for (const auto& course : list_courses(tx)) {
        const bool is_known =
            std::ranges::any_of(view.courses, [&](const auto& own) { return own.course.id == course.id; });
        const bool is_worth_asking =
            view.courses.empty() || std::ranges::count(without_gradebook, course.id) > 0;
        if (std::ssize(out) < allowed && !is_known && is_worth_asking && course.state == "connected" &&
            !view.student.must_connect_for(course.id))
            if (const auto request_id = request_limited_refresh(tx, by, view.student, course.id))
                out.emplace(course.id, *request_id);
    }
    return out;
}

std::optional<base::uuid> request_limited_refresh(
    db::transaction& tx, const actor& by, const courses::trail_student& student, std::int64_t course_id)
{
    if (!student.stepik_user_id)
        return std::nullopt;
    const auto recent = load_recent_refreshes(tx, *student.stepik_user_id, course_id);
    if (recent.is_in_cooldown || recent.in_last_hour >= max_refreshes_per_hour)
        return std::nullopt;
    return request_student_sync(tx, by, course_id, *student.stepik_user_id, student.user_id);
}

std::optional<refresh_request> refresh_progress(
    db::transaction& tx, const actor& by, const visitor& who, std::optional<std::int64_t> course_id)
{
    const auto v = read_student_snapshot(tx, who.user_id);
    const auto mine =
        std::ranges::find_if(v.courses, [&](const student_course& c) { return c.course.id == course_id; });
    if (course_id && mine == v.courses.end())
        throw request_error(error_kind::not_found, slug::course_not_found,
            "You do not have access to this course.", "course");
    if (!v.student.stepik_user_id)
        throw request_error(error_kind::conflict, slug::no_stepik_account,
            "No Stepik account is linked, so there is nothing to sync.");
    refresh_request out;
    if (course_id)
        out.request_id = v.estimates.contains(*course_id) ? mine->last_check->request_id
                                                          : request_student_sync(tx, by, *course_id,
                                                                *v.student.stepik_user_id, who.user_id);
    out.enrollment_checks = look_for_new_courses(tx, by, v);
    if (!course_id) {
        if (out.enrollment_checks.empty())
            return std::nullopt;
        std::tie(course_id, out.request_id) = *out.enrollment_checks.begin();
    }
    out.estimate = estimate_sync(load_recent_syncs(tx, *course_id, out.request_id));
    return out;
}

// A crash before COMMIT requests nothing. After COMMIT the check is under way, and a retry finds it.
async::task<http::response> refresh_progress_route(gateway& g, http::request& request, const visitor& who)
{
    body_reader body(request);
    auto course_id = body.optional_integer("course");
    if (course_id)
        course_id = validate_id(*course_id, "course");
    body.reject_unread_fields();
    const auto by = who.as_actor(request);
    auto work = [&](db::transaction& tx) {
        const auto asked = refresh_progress(tx, by, who, course_id);
        if (!asked)
            throw request_error(error_kind::not_found, slug::course_not_found,
                "There is no further course to check now.", "course");
        auto out = json_of(asked->estimate);
        for (const auto& [id, request_id] : asked->enrollment_checks)
            if (who.through) // a course may be private
                out["enrollment_checks"].push_back(
                    {{"course_id", id}, {"request_id", base::to_string(request_id)}});
        out["request_id"] = base::to_string(asked->request_id);
        out["poll_path"] = "/v1/me/dashboard";
        return json_response(202, out);
    };
    co_return co_await write_idempotently(g, request, by, work);
}

} // namespace coursegate::web_gateway
