// /admin/courses/{course_id}/former-students: the students who left the course on Stepik and still have unlocked videos, and one
// button that locks those videos.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET and POST /admin/courses/{course_id}/former-students
async::task<http::response> former_students_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> revoke_former_students_form(
    gateway& app, http::request& request, const visitor& viewer);

// ---- JSON API ----

// GET and POST /v1/courses/{course_id}/former-students
async::task<http::response> former_students_route(gateway& app, api_call& call);
async::task<http::response> revoke_former_students_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
