// Gives Stepik's title to courses that were connected without one: through the API or the environment.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include <chrono>
#include <cstdint>
#include <map>

namespace coursegate::web_gateway {

using next_title_lookups = std::map<std::int64_t, std::chrono::steady_clock::time_point>; // by course

// Handles one course, with calls that only read. A failure or a crash only delays the title.
async::task<void> sync_course_title(gateway& app, next_title_lookups& next);

} // namespace coursegate::web_gateway
