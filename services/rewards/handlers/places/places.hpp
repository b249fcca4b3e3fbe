// Places in a course: their pages, their API, and what keeps their cache full.
#pragma once

#include "handlers/context.hpp"

#include <vector>

namespace coursegate::runtime {
class slice_daemon;
}

namespace coursegate::rewards {

std::vector<site::inner_route> place_routes(const context& d);

// Subscribes to the queue rewards.places, and starts the timer that fills the cache. Crashes: see
// storage/places/standings.hpp.
void keep_standings(runtime::slice_daemon& daemon);

} // namespace coursegate::rewards
