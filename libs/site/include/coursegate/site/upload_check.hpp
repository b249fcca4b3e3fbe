// Which routes must approve a large upload before web-gateway reads it. Anybody can create an account, so a session
// alone must not be enough to reserve memory for a file. A daemon with such a route must also serve "OPTIONS <path>",
// or it does not start. web-gateway asks there before it reads the body: 204 admits it, and any other response goes to
// the caller. The check changes nothing, so a crash does no harm.
#pragma once

#include "coursegate/slices/routes.hpp"

namespace coursegate::site {

inline bool needs_upload_check(const slices::route& route)
{
    constexpr std::size_t max_unchecked_bytes = 128 << 10;
    return route.body_limit > max_unchecked_bytes &&
           (route.open_to == slices::audience::students || route.open_to == slices::audience::anybody);
}

} // namespace coursegate::site
