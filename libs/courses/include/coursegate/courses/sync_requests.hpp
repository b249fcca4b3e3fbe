// "Refresh progress": the state of a student's request to be synced ahead of the regular sweep, and how long the next
// request will take.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/sync_estimate.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::courses {

struct sync_state
{
    std::optional<base::time_point> finished_at{}; // empty: still waiting
    std::optional<events::sync_outcome> outcome{};
    std::optional<std::string> detail{};
};
// Returns nullopt until stepik-sync has received the request.
std::optional<sync_state> find_sync_request(db::transaction& tx, const base::uuid& request_id);

// Timings of the recent syncs, to estimate the next sync. `except` is the request that the estimate is for.
recent_syncs load_recent_syncs(db::transaction& tx, std::int64_t course_id, const base::uuid& except);

} // namespace coursegate::courses
