// "Refresh progress": a student's results in one course are read from Stepik ahead of the regular sweep.
#pragma once

#include "domain/course.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/courses/sync_estimate.hpp"

namespace coursegate::web_gateway {

struct refresh_request
{
    base::uuid request_id{};
    sync_estimate estimate;
    // By course: requests for courses that the student may have joined.
    std::map<std::int64_t, base::uuid> enrollment_checks{};
};

// If a check is already waiting, returns that check: a second one would make nothing faster. stepik-sync decides how
// often Stepik may be asked. Throws `request_error`: course_not_found for a course that is not the student's,
// no_stepik_account. Without `course_id` it only looks for new courses, and returns nullopt if there is none to check.
std::optional<refresh_request> refresh_progress(
    db::transaction& tx, const actor& by, const visitor& viewer, std::optional<std::int64_t> course_id);

// POST /v1/me/checks
async::task<http::response> refresh_progress_route(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
