// Closing a course for one student, and reopening it: the confirmation page and the API routes.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET and POST /admin/students/{id}/courses/{course_id}/closure
async::task<http::response> course_closure_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> course_closure_form(gateway& app, http::request& request, const visitor& viewer);

// GET, PUT and DELETE /v1/users/{id}/courses/{course_id}/closure
async::task<http::response> course_closure_route(gateway& app, api_call& call);
async::task<http::response> update_course_closure_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
