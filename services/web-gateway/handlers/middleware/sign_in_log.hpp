// Logs the traces of attacks. Every refused request has a line in the HTTP server's access log ("refused",
// with network, route and status). This file adds a line for each failed sign-in, whatever its method.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// `half`: the access code was right, and the sign-in goes on by an emailed link.
BOOST_DEFINE_ENUM_CLASS(sign_in_failure, wrong, must_wait, refused, unknown, not_verified, half)

// Writes one log line and increments one counter. `method` is a metric label, such as "password" or "api_key", so never
// pass user input. `account`: the target, such as the email as typed or any other identifier. The line shows its HMAC,
// which is the same for one account across all methods. `detail` must hold no secret.
void log_failed_sign_in(const gateway& app, const http::request& request, std::string_view method,
    sign_in_failure failure, std::string_view account = {}, std::string_view detail = {});

// Adds the caller ("user/<id>", "admin-token") to all later log lines of the request, including the access
// log.
void add_caller_to_log(http::request& request, const std::string& caller);

} // namespace coursegate::web_gateway
