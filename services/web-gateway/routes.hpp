// The whole HTTP API of web-gateway: one table, in routes.cpp, and the routes of integrations.hpp.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

#include <vector>

namespace coursegate::web_gateway {

// `app` must outlive the server.
std::vector<http::route> routes(gateway& app);

} // namespace coursegate::web_gateway
