// Edits the dates before which modules and lessons do not unlock, on the site and through the API.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/courses/{course_id}/calendar?place=module:50: the form for one lesson, one module or, by default, all modules
async::task<http::response> course_calendar_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}/calendar: step=look shows the dates and who would gain, step=save saves
async::task<http::response> course_calendar_form(gateway& app, http::request& request, const visitor& viewer);

// PUT /v1/courses/{course_id}/unlock-dates
async::task<http::response> put_unlock_dates_route(gateway& app, api_call& call);
// GET /v1/courses/{course_id}/unlock-date-preview
async::task<http::response> unlock_date_preview_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
