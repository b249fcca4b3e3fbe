// /admin/audit-log: who did what, when, why and from where.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/audit-log, /admin/audit-log/csv
async::task<http::response> audit_log_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> audit_log_csv(gateway& app, http::request& request, const visitor& viewer);

// ---- For API clients ----

// GET /v1/audit-log
async::task<http::response> audit_log_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
