// Authorizes requests with a daemon's token: the daemon may make only the `calls` of its slice.json, and only on behalf
// of the users that its `acts_for` names. This check precedes each route's own, so a new route is closed to all daemons
// until one declares it.
#pragma once

#include "handlers/middleware/api_caller.hpp"

namespace coursegate::web_gateway {

// Returns nothing if `bearer` is no daemon's token. Throws `request_error`: forbidden for a route or a person that the
// daemon does not declare, unauthorized if X-Actor names no account. `request` needs method, path, path parameters and
// headers, and no body.
async::task<std::optional<key_caller>> find_daemon_caller(
    gateway& app, const http::request& request, const std::string& bearer);

} // namespace coursegate::web_gateway
