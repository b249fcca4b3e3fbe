// The recipient of a course accepts it with their own keys. The providers are only read, and the transfer is one
// transaction: a crash before COMMIT leaves the offer open.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET, POST /course-transfers/{course_id}
async::task<http::response> transfer_acceptance_page(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> accept_transfer_form(gateway& app, http::request& request, const visitor& viewer);
// POST /v1/course-transfers/{course_id}
async::task<http::response> accept_transfer_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
