// Runs process_bot_gifts() for every bot: each minute, and at once when an event or a page says that something has
// changed.
#pragma once

#include "coursegate/async/background_loop.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <cstdint>
#include <memory>

namespace coursegate::rewards::gifts {

// Subscribes, and returns the loop for daemon.run(). Events only wake the loop: after a crash the first pass finds the
// same changes.
std::unique_ptr<async::loop> make_gift_worker(runtime::slice_daemon& daemon, std::int64_t max_stars_per_day);

} // namespace coursegate::rewards::gifts
