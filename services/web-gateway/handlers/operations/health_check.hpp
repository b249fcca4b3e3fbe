// GET /healthz, for platforms and uptime monitors (docs/operations/alerting.md).
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

namespace coursegate::web_gateway {

// Responds with 200 while this process runs. With the parameter `deep`, it responds with 503 and the names of the failing
// parts (domain/operations/failing_parts.hpp). Anybody may ask, so it names no course and no error.
async::task<http::response> health_check(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
