// Stores each course's way of discovery (domain/discovery.hpp), and the lessons whose submissions it polls.
#pragma once

#include "coursegate/db/pool.hpp"

namespace coursegate::stepik_sync {

// Counts students, which is too slow to do on every tick of the schedule. Any instance may run it at any time.
void choose_discovery_methods(db::transaction& tx, bool has_fixed_interval);

} // namespace coursegate::stepik_sync
