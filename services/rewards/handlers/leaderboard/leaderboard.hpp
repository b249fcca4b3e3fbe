// Course leaderboards: their pages, their API, and the worker that fills the score cache.
#pragma once

#include "handlers/context.hpp"

#include <vector>

namespace coursegate::runtime {
class slice_daemon;
}

namespace coursegate::rewards {

std::vector<site::inner_route> leaderboard_routes(const context& ctx);

// Subscribes to the queue rewards.leaderboard, and starts the timer that fills the cache. Crashes: see
// storage/leaderboard/score_cache.hpp.
void start_score_updates(runtime::slice_daemon& daemon);

} // namespace coursegate::rewards
