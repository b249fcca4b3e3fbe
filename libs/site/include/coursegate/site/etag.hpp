// ETags and conditional requests.
#pragma once

#include "coursegate/http/server.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::site {

// `response` with the ETag of its body, or 304 and the ETag alone when If-None-Match names it (RFC 9110 13.1.2:
// a list, "*" for any, and a cache may have made the tag weak).
http::response with_etag(const http::request& request, http::response response);

// Optimistic locking: a client that sends the ETag of `current` in If-Match wants to change only that version. Throws
// `request_error` (outdated) if the resource has changed since. Without If-Match nothing is checked.
void require_etag_match(const http::request& request, const nlohmann::json& current);

} // namespace coursegate::site
