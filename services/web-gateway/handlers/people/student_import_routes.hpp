// Imports a table of students: upload, preview of each row, then the import itself while the page shows its
// progress.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/students/import
async::task<http::response> import_page(gateway& app, http::request& request, const visitor& viewer);

// POST /admin/students/import (multipart/form-data): stores the table and creates no accounts.
async::task<http::response> upload_import_form(gateway& app, http::request& request, const visitor& viewer);

// GET /admin/students/imports/{id}: the preview of each row, the progress, or the result.
async::task<http::response> import_details_page(gateway& app, http::request& request, const visitor& viewer);

// POST /admin/students/imports/{id}
async::task<http::response> start_import_form(gateway& app, http::request& request, const visitor& viewer);

// POST /admin/students/imports/{id}/emails: emails an invitation to each student who has not signed in yet.
async::task<http::response> send_import_invitations_form(
    gateway& app, http::request& request, const visitor& viewer);

// GET /admin/students/imports/{id}/csv: every row with its outcome and any generated access code.
async::task<http::response> download_import_results(
    gateway& app, http::request& request, const visitor& viewer);

// The timer job that processes imports in batches (storage/people/imports.hpp says what a crash does). Any number of
// gateways may run it at once.
async::task<void> process_imports(gateway& app);

// ---- JSON API ----

// POST /v1/imports
async::task<http::response> create_import_route(gateway& app, api_call& call);
// GET /v1/imports
async::task<http::response> list_imports_route(gateway& app, api_call& call);
// GET /v1/imports/{id}
async::task<http::response> get_import_route(gateway& app, api_call& call);
// GET /v1/imports/{id}/rows
async::task<http::response> import_rows_route(gateway& app, api_call& call);
// POST /v1/imports/{id}/start
async::task<http::response> start_import_route(gateway& app, api_call& call);
// POST /v1/imports/{id}/codes
async::task<http::response> import_codes_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
