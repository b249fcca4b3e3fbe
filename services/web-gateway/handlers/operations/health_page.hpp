// /admin/problems, the Health page: what needs a person, what is retried automatically, what other daemons report,
// and the ways to repair.
//
// The page is needed most when a daemon is down, so the gateway serves it itself. Without monitoring, the page names
// the daemons that hold no database connection. /admin/problems/students lists the students affected by a video's
// status, a delayed Boomstream call, a failing sync or a missing Stepik token.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/problems
async::task<http::response> health_page(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/problems/failures?course=&for=person|itself&reason=
async::task<http::response> failures_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/problems/failures: retries each of these grants once
async::task<http::response> retry_failed_grants_form(
    gateway& app, http::request& request, const visitor& viewer);
// POST /admin/problems/audits
async::task<http::response> reconcile_form(gateway& app, http::request& request, const visitor& viewer);

// ---- For API clients ----

// GET /v1/problems: the same list as on the page
async::task<http::response> list_problems_route(gateway& app, api_call& call);
// GET /v1/failures
async::task<http::response> list_failures_route(gateway& app, api_call& call);
// POST /v1/failures/retry
async::task<http::response> retry_failed_grants_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
