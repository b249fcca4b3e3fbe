// A signed header with which web-gateway announces the size of a large request body to a daemon. The caller's signature
// (signed_caller.hpp) covers the body, so the daemon can verify it only after reading the whole body. This header can
// be verified first, so the daemon can refuse a large body from an unauthenticated sender without reading it. It
// authorizes only the upload: the request still needs the caller's signature.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/http/server.hpp"

#include <cstddef>
#include <string_view>

namespace coursegate::site {

// Adds the header Coursegate-Body if the body is longer than http::unchecked_body. `target` is the request's
// target as the daemon gets it.
void announce_body(const base::secret& token, std::string_view target, http::client_request& request,
    base::time_point now = base::now());

// True if the holder of `token` has announced `bytes` for this method and target, within signature_ttl.
bool is_body_announced(const base::secret& token, const http::request& request, std::size_t bytes,
    base::time_point now = base::now());

} // namespace coursegate::site
