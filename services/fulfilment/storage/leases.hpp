// The workers' side: tasks are leased, and each lease ends once.
//
// A lease has a token, a number that only grows. Whoever ends a lease shows it: a worker that was given up, and comes back after
// somebody else has had the task, shows an older one and changes nothing. A lease that has run out is the worker's until it was taken
// back, which return_expired() does.
//
// A crash before COMMIT: the tasks are as they were. After COMMIT, before the worker has heard: a lease runs out and the
// task is free again; a result that is sent again is the same result.
#pragma once

#include "storage/tasks.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

// Who works: a program by its key, somebody of the staff by their account.
struct worker
{
    base::uuid worker_id{};
    std::optional<base::uuid> user_id{}; // whose it is
    std::string name;                    // empty: as before
};
worker worker_of(const site::visitor& who, const std::string& name = {});

// Which tasks a worker takes.
struct wanted_work
{
    std::optional<std::vector<std::int64_t>> courses{}; // that the worker may change; nothing: all
    std::optional<base::uuid> package_id{};
    std::optional<base::uuid> task_id{}; // this one alone: somebody has picked it from a list
    std::string category;                // empty: any
};

struct lease_wish
{
    worker who;
    int most = 1;
    bool begun = true; // false: it only has them, and will say when it begins
};
// The oldest first; there may be none.
std::vector<task> lease_tasks(db::transaction& tx, const wanted_work& what, const lease_wish& wish);

// When there is something to lease that rests now; nothing: nothing rests.
std::optional<base::time_point> next_free(db::transaction& tx);

enum class lease_answer
{
    accepted,
    repeated, // the same was said before: nothing has changed
    lost,     // another lease has come since, or this one was taken back
    ended,    // the task has ended, in another way
    unknown,  // there is no such task that the worker may touch
};

enum class lease_word
{
    extended, // from now on, as long as a lease is
    done,
    failed,   // it is tried again, as often as the package says
    hopeless, // it is a dead letter at once
};

struct lease_report
{
    base::uuid task_id{};
    std::int64_t token = 0;
    base::uuid worker_id{};
    std::optional<std::vector<std::int64_t>> courses{}; // that the worker may change; nothing: all
    lease_word word = lease_word::done;
    std::string said; // the result, or the reason
    site::actor by{};
};
struct report_answer
{
    lease_answer answer = lease_answer::unknown;
    task_state state = task_state::waiting;         // the task's, now
    std::optional<base::time_point> leased_until{}; // of one that was extended
};
// A report whose lease was lost, or had ended otherwise, stands in the audit log.
report_answer report(db::transaction& tx, const lease_report& r);

// Takes back leases that have run out, at most `most`; how many.
int return_expired(db::transaction& tx, int most);

// When the next lease runs out.
std::optional<base::time_point> next_expiry(db::transaction& tx);

} // namespace coursegate::fulfilment
