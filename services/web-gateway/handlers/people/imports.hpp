// Students as a table: uploaded, looked at row by row, then carried out while the page shows how far it is.
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// GET /admin/students/import
async::task<http::response> import_page(gateway& g, http::request& request, const visitor& who);

// POST /admin/students/import (multipart/form-data): keeps the table, creates nobody.
async::task<http::response> upload_form(gateway& g, http::request& request, const visitor& who);

// GET /admin/students/imports/{id}: what would become of each row, how far it is, or what became of it.
async::task<http::response> one_import_page(gateway& g, http::request& request, const visitor& who);

// POST /admin/students/imports/{id}
async::task<http::response> start_import_form(gateway& g, http::request& request, const visitor& who);

// GET /admin/students/imports/{id}/csv: every row with what became of it, and the codes that were made.
async::task<http::response> import_csv(gateway& g, http::request& request, const visitor& who);

// The tick that carries imports out, slice by slice (storage/people/imports.hpp says what a crash
// does). Any number of gateways may do it at once.
async::task<void> carry_out_imports(gateway& g);

// ---- For tools ----

// POST /v1/imports
async::task<http::response> upload_route(gateway& g, call& c);
// GET /v1/imports
async::task<http::response> list_imports_route(gateway& g, call& c);
// GET /v1/imports/{id}
async::task<http::response> get_import_route(gateway& g, call& c);
// GET /v1/imports/{id}/rows
async::task<http::response> import_rows_route(gateway& g, call& c);
// POST /v1/imports/{id}/start
async::task<http::response> start_import_route(gateway& g, call& c);
// POST /v1/imports/{id}/codes
async::task<http::response> import_codes_route(gateway& g, call& c);

} // namespace coursegate::web_gateway
