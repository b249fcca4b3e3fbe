// The middleware of routes that need no sign-in. Their requests are subject to the same per-caller concurrency limits
// ("shares") as all others, so that nobody can fill the database's queue by opening more connections.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"

namespace coursegate::web_gateway {

// Runs `respond` in the share of the user whom the request's session cookie, play link or signed poster URL names, or
// else in that of its address. This authorizes nothing. Responds with 503 if the caller has too many requests waiting.
async::task<http::response> run_in_database_share(
    gateway& site, http::request& request, user_limits::work respond);

} // namespace coursegate::web_gateway
