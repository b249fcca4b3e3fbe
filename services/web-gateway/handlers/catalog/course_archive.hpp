// Archives and restores a course. Each request is one transaction, and repeating it changes nothing.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/archive
async::task<http::response> archive_course_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}/resume: ends a pause. An archived course is refused.
async::task<http::response> resume_course_form(gateway& app, http::request& request, const visitor& viewer);
// PUT, DELETE /v1/courses/{course_id}/archive
async::task<http::response> archive_course_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
