// The first tab of a course: its lessons, below whatever keeps the course from working.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/courses/{course_id}. ?lesson=N shows the page with that lesson, and ?show=problems only the lessons that
// need attention.
async::task<http::response> lessons_tab_page(gateway& app, http::request& request, const visitor& viewer);

// `error` says why a button in the table has failed, and may be empty.
async::task<http::response> render_lessons_tab(
    gateway& app, http::request& request, const visitor& viewer, std::string error);

} // namespace coursegate::web_gateway
