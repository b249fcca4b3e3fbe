// What `status` shows of the database.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/faults/faults.hpp"
#include "coursegate/faults/readiness.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::ctl {

struct grant_count
{
    std::int64_t course_id = 0;
    std::string state;
    std::int64_t count = 0;
};

struct outbox_state
{
    std::string schema;
    std::int64_t waiting = 0;
    double oldest_seconds = 0;
};

struct course_state
{
    std::int64_t course_id = 0;
    bool stepik_ok = false;
    std::vector<std::string> stepik_problems;
    std::optional<base::time_point> last_good_sweep;
    int pages_done = 0;
    int pages_expected = 0;
    bool provider_ok = false;
    std::string provider_problem;
    int pending_new_grants = 0;
    int pending_backfill_grants = 0;
};

struct system_state
{
    // Since when, by whom and why writes to Boomstream are paused; empty: they are not.
    std::string writes_paused;
    std::vector<grant_count> grants;
    std::vector<outbox_state> outboxes;
    std::vector<course_state> courses;
    std::vector<faults::course_readiness> readiness;
    std::vector<faults::fault> faults; // those that operators read, one for each course and kind
    std::vector<faults::fault> author_faults;
    std::vector<std::string> broken; // "videos since 2026-01-02T03:04:05Z": current outages, from monitor
};

// "247644: Boomstream is rejecting requests to unlock videos. …", in English.
std::string format_problem(const faults::fault& fault);

// Throws db::unavailable.
system_state read_system_state(db::session& owner);

} // namespace coursegate::ctl
