// Looks up an API key. Nobody is known yet at that point, so the lookups of one network take turns: wrong
// keys, or a key far over its limit, from thirty connections use two of the database's connections at most.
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
