// An audience as a table for a spreadsheet: a row for each contact and course, with the progress.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/students/csv and GET /v1/students/csv. Both take the filter of the list.
async::task<http::response> download_students_csv(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> students_csv_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
