// Sets the limits and error pages of the public HTTP server.
#pragma once

#include "config.hpp"
#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

#include <string>

namespace coursegate::web_gateway {

// `app` must outlive the server.
http::server_settings make_server_settings(gateway& app, const config& cfg, const std::string& host);

} // namespace coursegate::web_gateway
