// /admin/analytics: course analytics, and the students behind each figure.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/analytics
async::task<http::response> analytics_page(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/analytics/csv: ?table=lessons or days
async::task<http::response> analytics_csv(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/analytics/students, …/students/csv: ?show=enrolled, active or passed with a lesson
async::task<http::response> segment_students_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> segment_students_csv(gateway& app, http::request& request, const visitor& viewer);

// ---- For API clients ----

// GET /v1/courses/{course_id}/analytics
async::task<http::response> analytics_route(gateway& app, api_call& call);
// GET /v1/courses/{course_id}/students
async::task<http::response> segment_students_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
