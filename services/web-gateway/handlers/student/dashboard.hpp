// The student dashboard.
//
// A lesson without tasks cannot be passed on Stepik. A module counts it once it is watched or all the
// module's tasks are solved. Course progress, the bot and the API do not count it.
#pragma once

#include "domain/course.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/site/pages.hpp"

namespace coursegate::web_gateway {

// GET /dashboard, and GET /dashboard/courses: its live fragment, with an ETag. ?course= selects a course.
async::task<http::response> dashboard_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> courses_fragment(gateway& app, http::request& request, const visitor& viewer);
// GET /v1/me/dashboard: the courses in JSON, with an ETag.
async::task<http::response> own_dashboard_route(gateway& app, http::request& request, const visitor& viewer);
// What these routes show of a student's courses, for use in another layout or for a different reader.
async::task<dashboard_view> load_dashboard(
    gateway& app, const base::uuid& user_id, const reader& page_reader);
// Also loads the "Now and next" section. That names purchases from any author, so staff must not see it.
async::task<dashboard_view> load_home(gateway& app, const http::request& request, const visitor& viewer);
// GET /me
async::task<http::response> me_page(gateway& app, http::request& request, const visitor& viewer);
// POST /dashboard/check: reads the student's results in one course now.
async::task<http::response> refresh_progress_form(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
