// The health of each course's connection: facts from the calls, and a verdict that is recomputed when a fact
// changes or time passes. learning.v_course_health shows it to the other slices.
#pragma once

#include "coursegate/db/pool.hpp"
#include "domain/course_health.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace coursegate::stepik_sync {

struct health_report
{
    std::int64_t course_id = 0;
    std::vector<problem> problems;
    std::vector<std::string> previous_problems; // names of the problems that were stored
    std::chrono::seconds overdue{0};            // how late the full sweep is
    bool changed = false;                       // this call changed the problems, so the caller logs them
};

// Safe on any number of instances: they reach the same verdict, and one of them stores a change.
class health_store
{
public:
    health_store(db::pool& pool, std::chrono::seconds sweep_every);

    // Stores a call's outcome and re-evaluates the course, in one transaction. A duplicate update only counts a
    // failure twice. If a crash loses an update, the next call makes up for it.
    async::task<health_report> record_update(std::int64_t course_id, health_update update);

    // Re-evaluates every course, because verdicts change as time passes and sweeps end.
    async::task<std::vector<health_report>> evaluate_all();

private:
    db::pool& pool_;
    std::chrono::seconds sweep_every_; // for courses without their own interval
};

} // namespace coursegate::stepik_sync
