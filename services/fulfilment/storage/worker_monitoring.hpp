// fulfilment.workers: the workers, their statistics, and which of them are unresponsive.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <boost/describe/class.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

struct worker;

struct worker_stats
{
    base::uuid worker_id{};
    std::string name;
    int active_leases = 0; // tasks that the worker holds now
    int leased = 0;        // all leases, including the current ones
    int done = 0;
    int failed = 0;                                 // leases that failed or expired
    std::optional<std::chrono::milliseconds> p95{}; // from lease to result; nothing: none is done
    base::time_point last_seen_at{};
    // A lease expired, and no call came for two lease periods.
    std::optional<base::time_point> unresponsive_since{};
};
// Its columns, and members of the API's response.
BOOST_DESCRIBE_STRUCT(worker_stats, (),
    (worker_id, name, active_leases, leased, done, failed, last_seen_at, unresponsive_since))

// Covers work since `since` in the courses that the staff member sees; the busiest first.
std::vector<worker_stats> list_worker_stats(
    db::transaction& tx, const site::staff_rights& rights, base::time_point since);

// Records that the worker was seen. Writes the row at most once a second.
void record_worker_seen(db::transaction& tx, const worker& worker);

// Marks workers as unresponsive that let a lease expire and have not called for two lease periods, and notifies the
// reviewers of the affected courses. Returns how many workers are unresponsive now.
int flag_unresponsive_workers(db::transaction& tx);

// Notifies a course's reviewers that a task has waited for ten minutes. The next notification comes when the queue has
// emptied and filled again, or a day later. After a crash before COMMIT, the next call sends it.
void notify_pending_reviews(db::transaction& tx);

} // namespace coursegate::fulfilment
