// A route's permission lets a team member edit a thing. An edit whose effect is that somebody gets goods for nothing
// needs `free_access` as well, whichever route makes it. Decision 67 lists these effects.
#pragma once

#include "coursegate/site/visitor.hpp"

#include <cstdint>
#include <string>

namespace coursegate::site {

// Throws `request_error` naming `field`. On a site without a shop nothing has a price, so it never throws.
void require_free_access(const visitor& viewer, std::int64_t course_id, const std::string& field);

} // namespace coursegate::site
