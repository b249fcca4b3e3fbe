// Looks up an API key. The caller is not authenticated yet, so lookups are queued per network: a flood of wrong or
// rate-limited keys occupies at most two database connections.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "storage/accounts/api_keys.hpp"

#include "coursegate/http/server.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

// As find_api_key. Throws base::dependency_down and async::busy.
async::task<std::optional<api_key_owner>> look_up_api_key(
    gateway& app, const http::request& request, std::string key_hash);

} // namespace coursegate::web_gateway
