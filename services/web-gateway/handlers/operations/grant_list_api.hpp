// Grants, as a list.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /v1/grants
async::task<http::response> list_grants_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
