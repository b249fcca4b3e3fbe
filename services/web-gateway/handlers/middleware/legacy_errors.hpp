// The error format of the legacy API (its routes are in fulfilment's legacy_worker_api.cpp).
#pragma once

#include "coursegate/http/server.hpp"

#include <string_view>

namespace coursegate::web_gateway {

// True below /api and for /health.
bool is_legacy_api_path(std::string_view path);

// Rewrites the body of an error to {"success": false, "error": "<the sentence>"}, and keeps its status and headers. A
// response below 400 stays as it is.
void convert_to_legacy_error(http::response& response);

// Makes `route` use this format for errors of both the gateway and the daemon. A daemon that hangs or responds with
// garbage gives 503, the only failure status that legacy clients know.
void use_legacy_errors(http::route& route);

} // namespace coursegate::web_gateway
