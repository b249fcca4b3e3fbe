// What attacks leave behind. Whoever is refused something has a line of the HTTP server's access log ("refused", with
// network, route and status); a try to get in that failed has one of its own, from here, whichever way it took.
#pragma once

#include "handlers/boundary/gateway.hpp"

#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// One line and one count. `way`: "password", "code", "link", "google", "api_key", "second_factor" …; `outcome`: "wrong",
// "must_wait", "refused", "unknown", "not_proved": both are labels of a metric, so words of ours and never typed ones.
// `account`: at whom it was aimed, an e-mail as it was typed, or whatever tells one account from another; the line
// shows an HMAC of it, the same for the same account whatever the way. `detail` holds no secret.
void sign_in_failed(const gateway& g, const http::request& request, std::string_view way,
    std::string_view outcome, std::string_view account = {}, std::string_view detail = {});

// From here on the request's lines, that of the access log too, say who it is: "user/<id>", "admin-token".
void name_caller(http::request& request, const std::string& who);

} // namespace coursegate::web_gateway
