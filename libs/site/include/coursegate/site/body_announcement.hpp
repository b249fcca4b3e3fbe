// web-gateway's announcement of a large body to a daemon. The signature of the caller (signed_caller.hpp) covers the
// body, so a daemon can check it only after reading all of the body. This header lets the daemon refuse
// everybody else's large body before it reads on. The header permits sending, and nothing else.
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
