// Task statistics for authors.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

// Counts of the tasks that were created within a period.
struct task_counts
{
    int waiting = 0;
    int leased = 0;
    int is_started = 0; // leased tasks that the worker has begun
    int done = 0;
    int failed = 0;
    int cancelled = 0;
    int late = 0;                                   // open and overdue, or done after the deadline
    std::optional<std::chrono::milliseconds> p95{}; // from order to result; nothing: none is done

    int total() const { return waiting + leased + done + failed + cancelled; }
};

struct package_counts
{
    base::uuid package_id{};
    std::int64_t course_id = 0;
    std::string title;
    task_counts counts;
};
// For the courses that the staff member sees, sorted by title. Omits packages without tasks.
std::vector<package_counts> task_counts_by_package(
    db::transaction& tx, const site::staff_rights& rights, base::time_point since);

// The totals over those packages.
task_counts total_task_counts(db::transaction& tx, const site::staff_rights& rights, base::time_point since);

} // namespace coursegate::fulfilment
