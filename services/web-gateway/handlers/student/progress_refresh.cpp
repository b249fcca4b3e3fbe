#include "handlers/student/progress_refresh.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/stepik_progress.hpp"
#include "storage/student/limited_refreshes.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::optional<refresh_request> refresh_progress(
    db::transaction& tx, const actor& by, const visitor& viewer, std::optional<std::int64_t> course_id)
{
    const auto snapshot = read_student_snapshot(tx, viewer.user_id);
    const auto enrolled = std::ranges::find_if(snapshot.courses,
        [&](const student_course& enrolled_course) { return enrolled_course.course.id == course_id; });
    if (course_id && enrolled == snapshot.courses.end())
        throw request_error(error_kind::not_found, slug::course_not_found,
            "You do not have access to this course.", "course");
    if (!snapshot.student.stepik_user_id)
        throw request_error(error_kind::conflict, slug::no_stepik_account,
            "No Stepik account is linked, so there is nothing to sync.");
    refresh_request out;
    if (course_id)
        out.request_id =
            snapshot.estimates.contains(*course_id)
                ? enrolled->last_check->request_id
                : request_student_sync(tx, by, *course_id, *snapshot.student.stepik_user_id, viewer.user_id);
    out.enrollment_checks = look_for_new_courses(tx, by, snapshot);
    if (!course_id) {
        if (out.enrollment_checks.empty())
            return std::nullopt;
        std::tie(course_id, out.request_id) = *out.enrollment_checks.begin();
    }
    out.estimate = estimate_sync(load_recent_syncs(tx, *course_id, out.request_id));
    return out;
}

// A crash before COMMIT requests nothing. After COMMIT the check is under way, and a retry finds it.
async::task<http::response> refresh_progress_route(
    gateway& app, http::request& request, const visitor& viewer)
{
    body_reader body(request);
    auto course_id = body.optional_integer("course");
    if (course_id)
        course_id = validate_id(*course_id, "course");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(app, request, by, [&](db::transaction& tx) {
        const auto refresh = refresh_progress(tx, by, viewer, course_id);
        if (!refresh)
            throw request_error(error_kind::not_found, slug::course_not_found,
                "There is no further course to check now.", "course");
        auto out = json_of(refresh->estimate);
        for (const auto& [id, request_id] : refresh->enrollment_checks)
            if (viewer.via_daemon) // a course may be private
                out["enrollment_checks"].push_back(
                    {{"course_id", id}, {"request_id", base::to_string(request_id)}});
        out["request_id"] = base::to_string(refresh->request_id);
        out["poll_path"] = "/v1/me/dashboard";
        return json_response(202, out);
    });
}

} // namespace coursegate::web_gateway
