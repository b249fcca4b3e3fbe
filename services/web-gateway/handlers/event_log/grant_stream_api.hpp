// A live stream of grants, for API clients.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /v1/grants/stream
async::task<http::response> grant_stream_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
