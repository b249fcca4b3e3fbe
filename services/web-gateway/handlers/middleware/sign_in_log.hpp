// Logs the traces of attacks. Every refused request has a line in the HTTP server's access log ("refused",
// with network, route and status). This file adds a line for each failed sign-in, whatever its method.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Writes one log line and increments one counter. `method`: "password", "code", "link", "google", "api_key",
// "second_factor" …; `outcome`: "wrong", "must_wait", "refused", "unknown", "not_verified". Both are metric labels, so
// never pass user input. `account`: the target, such as the email as typed or any other identifier. The line shows its
// HMAC, which is the same for one account across all methods. `detail` must hold no secret.
void log_failed_sign_in(const gateway& app, const http::request& request, std::string_view method,
    std::string_view outcome, std::string_view account = {}, std::string_view detail = {});

// Adds the caller ("user/<id>", "admin-token") to all later log lines of the request, including the access
// log.
void add_caller_to_log(http::request& request, const std::string& caller);

} // namespace coursegate::web_gateway
