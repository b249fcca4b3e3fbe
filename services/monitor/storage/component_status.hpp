// The state of the components that /status shows, their outages (monitor.outages), and the time from a pass to its
// unlocked video (monitor.grant_timings).
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::monitor {

// The components on /status, the most important first.
BOOST_DEFINE_ENUM_CLASS(status_component, videos, site, bot, stepik, boomstream)

// The components that are broken according to the database. `target`: how long a video may take to unlock.
std::set<status_component> find_failing_components(db::transaction& tx, std::chrono::seconds target);

// Begins an outage for each component in `broken`, and ends the outages of all other components. Idempotent.
void record_outages(db::transaction& tx, const std::set<status_component>& broken);
// Records an outage of videos and site from `since` until now. Call it when the database is reachable again.
void record_database_outage(db::transaction& tx, base::time_point since);

struct outage
{
    status_component part{};
    base::time_point started_at{};
    std::optional<base::time_point> ended_at{}; // nullopt: the outage continues
};
struct status_history
{
    std::vector<outage> outages; // of the last 30 days: open outages first, then the newest
    bool has_bot = false;        // whether the installation has a bot
    // The median time from a pass to its video in the last 24 hours. nullopt: no video unlocked.
    std::optional<double> median_seconds{};
};
status_history load_status_history(db::transaction& tx);

// How fast a course's videos unlocked in the last 24 hours, in seconds from the earliest possible time of the pass.
struct unlock_latency
{
    std::int64_t course_id = 0;
    std::string title;
    std::int64_t videos = 0;
    double in_time = 0; // the share of `grant_timings` that opened within the target, 0 to 1
    double p50 = 0, p95 = 0, p99 = 0;
};
std::vector<unlock_latency> load_unlock_latency(db::transaction& tx, std::chrono::seconds target);

// Deletes videos, runs and outages after 30 days, pending events after a day, and queue counts after two days.
void purge_old_rows(db::transaction& tx);

} // namespace coursegate::monitor
