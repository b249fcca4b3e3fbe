// /admin/grants: a live list of grants.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/grants: a list with filters and pages, which also works without the stream
async::task<http::response> live_grants_page(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/grants/stream: live updates for that list
async::task<http::response> live_grants_stream(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
