// Staff actions on Boomstream buyers: raising a student's device limit, and importing or ignoring buyers that were
// created manually or by an older system.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/problems/devices: the button beside a student on the Health page
async::task<http::response> add_devices_form(gateway& app, http::request& request, const visitor& viewer);

// GET /admin/problems/external-buyers?course=: the external buyers, and what importing them would mean
async::task<http::response> external_buyers_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/problems/external-buyers
async::task<http::response> external_buyers_form(gateway& app, http::request& request, const visitor& viewer);

// GET /v1/courses/{course_id}/external-buyers
async::task<http::response> list_external_buyers_route(gateway& app, api_call& call);
// POST /v1/courses/{course_id}/external-buyers/resolve
async::task<http::response> buyer_decision_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
