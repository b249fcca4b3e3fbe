// The courses API: connect a course, verify its credentials, read its sync status.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /v1/courses
async::task<http::response> list_courses_route(gateway& app, api_call& call);
// GET /v1/courses/{course_id}
async::task<http::response> get_course_route(gateway& app, api_call& call);
// PUT /v1/courses/{course_id}
async::task<http::response> put_course_route(gateway& app, api_call& call);
// POST /v1/courses/{course_id}/sweeps
async::task<http::response> request_sweep_route(gateway& app, api_call& call);
// GET /v1/courses/{course_id}/sweeps
async::task<http::response> sweep_status_route(gateway& app, api_call& call);
// POST /v1/courses/{course_id}/key-checks
async::task<http::response> verify_credentials_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
