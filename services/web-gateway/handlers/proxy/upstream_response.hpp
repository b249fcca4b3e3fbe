// The part of a daemon's response that is passed on to the caller.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/client.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>

namespace coursegate::web_gateway {

struct upstream_response
{
    http::response rest;                   // has no body if `part` is set
    std::optional<site::page_part> part{}; // set if the daemon returned a page fragment
};

// Only a few headers pass, never a cookie or a policy, and a redirect only to a path of this site. Short responses are
// buffered, so a truncated response is a failure and not half a page. Long responses and event streams are passed on
// as they come, at the reader's speed; a person's long responses are throttled (bandwidth_limiter). A stream ends with
// the session of `viewer`, and after ten minutes; the client then reconnects and passes all checks again. Throws
// upstream_error.
async::task<upstream_response> read_upstream_response(
    gateway& app, http::streaming_response from, const visitor& viewer);

} // namespace coursegate::web_gateway
