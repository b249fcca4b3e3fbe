// fulfilment.tasks: what became of each unit, for its buyer and for the staff.
#pragma once

#include "domain/task.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/staff.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

struct task
{
    base::uuid task_id{};
    std::int64_t number = 0; // as people name it
    base::uuid package_id{};
    std::int64_t course_id = 0;
    std::string title; // the package's
    std::string category;
    base::uuid user_id{}; // the buyer
    std::string address;  // empty: none
    std::string words;
    std::map<std::string, std::string> fields{};
    std::string file; // its name; empty: there is none

    task_state state = task_state::waiting;
    int tries = 0; // leases that came to nothing
    base::time_point created_at{};
    base::time_point free_at{};               // while it waits: when it may be leased (again)
    std::optional<base::time_point> due_at{}; // when it should be done
    std::optional<base::time_point> ended_at{};
    std::string
        said; // once it has ended: the result, or why there is none; while it waits: what the last try said

    std::int64_t token = 0;                // of the last lease
    std::optional<base::uuid> worker_id{}; // who has it, or had it last
    std::string worker;                    // their name; empty: none is known
    std::optional<base::time_point> leased_until{};
    bool begun = false; // the worker has said that it is at it

    // Not done in time.
    bool is_late(base::time_point now) const
    {
        return due_at &&
               (has_ended(state) ? state == task_state::done && *ended_at > *due_at : now > *due_at);
    }
};

// ---- The buyer's ----

// The newest first; from `before` on, a task's number, for the next page.
std::vector<task> tasks_of(db::transaction& tx, const base::uuid& user_id, int most,
    std::optional<base::uuid> package_id = {}, std::optional<std::int64_t> before = {});

// Nothing where it is somebody else's.
std::optional<task> own_task(db::transaction& tx, const base::uuid& user_id, const base::uuid& task_id);

// The buyer does not want it any more, and has the unit back for that day. Throws `refused`: not_found; conflict once a worker has it.
void cancel_own(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& task_id);

// ---- The staff's ----

struct task_filter
{
    std::optional<base::uuid> package_id{};
    std::optional<std::int64_t> course_id{};
    std::optional<task_state> state{};
    std::optional<base::uuid> worker_id{};
    std::optional<base::uuid> user_id{};
    bool only_late = false;               // still open, and its time is over
    std::optional<std::int64_t> before{}; // a task's number, for the next page
};
// Of the courses that they see, the newest first.
std::vector<task> tasks(db::transaction& tx, const site::staff_rights& may, const task_filter& f, int most);

// Throws `refused` (not_found) for one of a course out of sight, too.
task task_seen_by(db::transaction& tx, const site::staff_rights& may, const base::uuid& task_id);

// Each lease that has ended, the first one first.
struct past_lease
{
    std::string worker; // empty: none is known
    base::time_point leased_at{};
    base::time_point ended_at{};
    std::string outcome; // "done", "failed", "expired", "cancelled"
    std::string said;
};
std::vector<past_lease> past_leases(db::transaction& tx, const base::uuid& task_id);

// Both throw `refused`: as task_seen_by(), forbidden where they may only look, conflict where it can't happen now; the second, too,
// without a reason. The buyer is told of a cancelled one, and has the unit back for that day.
void send_back(
    db::transaction& tx, const site::actor& by, const site::staff_rights& may, const base::uuid& task_id);
void cancel_task(db::transaction& tx, const site::actor& by, const site::staff_rights& may,
    const base::uuid& task_id, const std::string& reason);

// ---- Files that buyers sent along ----

struct task_file
{
    std::string name;
    std::string content;
};
std::optional<task_file> file_of(db::transaction& tx, const base::uuid& task_id);
// Those of tasks that ended 90 days ago.
void forget_old_files(db::transaction& tx);

// ---- People ----

// Empty: the account has gone.
std::string email_of(db::transaction& tx, const base::uuid& user_id);
// Two accounts are one: what was the first one's is the other's.
void follow_account(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void follow_joined(db::transaction& tx); // the same for all whose event of it got lost
// An account has gone: what waits of its tasks is cancelled, and what they said is forgotten. Doing it again changes nothing.
void forget_who_left(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::fulfilment
