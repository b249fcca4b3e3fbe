// A lesson's description: the author's page and the API.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET, POST /admin/courses/{course_id}/lessons/{lesson_id}/description
async::task<http::response> lesson_description_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> lesson_description_form(
    gateway& app, http::request& request, const visitor& viewer);
// GET, PUT /v1/courses/{course_id}/lessons/{lesson_id}/description
async::task<http::response> lesson_description_route(gateway& app, api_call& call);
async::task<http::response> put_description_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
