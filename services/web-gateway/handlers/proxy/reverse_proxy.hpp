// Forwards the pages and APIs of other daemons. Their slice.json files say which routes they serve and who may call
// them. Each request passes the same middleware as web-gateway's own (session, roles, second factor, csrf field, keys
// with their rate limits, per-person queues), and then goes to its daemon with the signed identity of the caller.
//
// A daemon that is down gives 503, so that providers retry. An invalid response gives 502, and no response 504. None
// of these affects requests to other daemons.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct health_section
{
    std::string daemon;
    std::optional<std::string> html{}; // nothing: the daemon gave no page
};
// What the daemons add to the Health page for this reader. A daemon that fails throws nothing: the page is needed most
// then.
async::task<std::vector<health_section>> fetch_health_sections(
    gateway& app, http::request& request, const site::visitor& viewer);

// Returns `local_routes` plus the routes of all daemons. `upstreams` must outlive the server. Throws logic_error, naming both
// paths, if a daemon's path could match one of web-gateway's.
std::vector<http::route> with_upstream_routes(
    gateway& app, upstream_client& upstreams, std::vector<http::route> local_routes);

} // namespace coursegate::web_gateway
