// catalog.probes: the last result of the probe for each connected course.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/faults/player_status.hpp"
#include "coursegate/probe/assumptions.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::ctl {

struct probe_result
{
    std::int64_t course_id = 0;
    std::optional<base::time_point> finished_at; // nullopt: the probe has never run
    probe::summary summary;
};

// Both throw db::unavailable.
std::vector<probe_result> read_probe_results(db::session& owner);
// Returns the status of the course's player. Nullopt: the course is not connected.
std::optional<faults::player_status> save_probe_result(
    db::session& owner, std::int64_t course_id, const probe::summary& summary);

// "20 passed, 1 failed (S10), 5 not tested"
std::string format_probe_summary(const probe::summary& summary);

} // namespace coursegate::ctl
