// The workers' side: tasks are leased, and each lease ends once.
//
// Each lease has a fencing token, a number that only grows. A worker presents the token to end the lease. A
// worker that comes back after its task went to another worker presents an older token, and changes nothing.
// An expired lease stays valid until reclaim_expired_leases() takes it back.
//
// A crash before COMMIT leaves the tasks unchanged. A crash after COMMIT, before the worker has the response:
// a new lease expires, which frees the task; a resent result counts as the same result.
#pragma once

#include "storage/tasks.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

// A worker: a program, identified by its API key, or a staff member, identified by the account.
struct worker
{
    base::uuid worker_id{};
    std::optional<base::uuid> user_id{}; // the account that the worker belongs to
    std::string name;                    // empty: keep the stored name
};
worker worker_of(const site::visitor& viewer, const std::string& name = {});

// Which tasks a worker takes.
struct lease_filter
{
    std::optional<std::vector<std::int64_t>> courses{}; // that the worker may change; nothing: all
    std::optional<base::uuid> package_id{};
    std::optional<base::uuid> task_id{}; // only this task, which was picked from a list
    std::string category;                // empty: any
};

struct lease_request
{
    worker assignee;
    int max_tasks = 1;
    bool is_started = true; // false: the worker will report later that it has begun
};
// Leases the oldest tasks first; the result may be empty.
std::vector<task> lease_tasks(db::transaction& tx, const lease_filter& filter, const lease_request& params);

// When the next retry delay ends; nothing: no task is delayed.
std::optional<base::time_point> next_retry_time(db::transaction& tx);

enum class report_outcome
{
    accepted,
    repeated, // a duplicate of an earlier report: nothing has changed
    lost,     // a newer lease exists, or this lease was taken back
    ended,    // the task has already ended in another way
    unknown,  // there is no such task that the worker may touch
};

enum class report_kind
{
    extended, // renews the lease for its full duration, from now
    done,
    failed,             // the task is retried, up to the package's max_attempts
    failed_permanently, // the task becomes a dead letter at once
};

struct lease_report
{
    base::uuid task_id{};
    std::int64_t token = 0;
    base::uuid worker_id{};
    std::optional<std::vector<std::int64_t>> courses{}; // that the worker may change; nothing: all
    report_kind kind = report_kind::done;
    std::string message; // the result, or the reason
    site::actor by{};
};
struct report_result
{
    report_outcome outcome = report_outcome::unknown;
    task_state state = task_state::waiting;         // the task's state after the report
    std::optional<base::time_point> leased_until{}; // set if the lease was extended
};
// Applies a worker's report. A result is accepted after its lease has run out, too, unless the task has been leased
// again or cancelled since. A report that is rejected as `lost` or `ended` is written to the audit log.
report_result apply_worker_report(db::transaction& tx, const lease_report& report);

// Reclaims at most `limit` expired leases; returns how many.
int reclaim_expired_leases(db::transaction& tx, int limit);

// When the next lease runs out.
std::optional<base::time_point> next_lease_expiry(db::transaction& tx);

// True if a lease or a retry delay ends within three seconds. It wakes the loop that reclaims expired leases.
extern const db::due_condition lease_or_retry_is_ending;

} // namespace coursegate::fulfilment
