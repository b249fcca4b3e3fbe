// fulfilment.tasks: one task for each used unit, as its buyer and the staff see it.
#pragma once

#include "domain/task_state_machine.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

struct task
{
    base::uuid task_id{};
    std::int64_t number = 0; // the task number that people see
    base::uuid package_id{};
    std::int64_t course_id = 0;
    std::string title; // the package's
    std::string category;
    base::uuid user_id{}; // the buyer
    std::string address;  // empty: none
    std::string comment;
    std::map<std::string, std::string> fields{};
    std::string file; // the file's name; empty: no file
    std::optional<std::int64_t> lesson_id{};
    std::optional<std::string> lesson_title{};
    std::optional<base::uuid> reply_to{}; // the task whose feedback this task replies to

    task_state state = task_state::waiting;
    int failed_attempt_count = 0; // leases that ended without a result
    base::time_point created_at{};
    base::time_point available_at{};          // for a waiting task: when it may be leased
    std::optional<base::time_point> due_at{}; // when it should be done
    std::optional<base::time_point> ended_at{};
    // Ended task: the result, or why there is none; waiting task: the last attempt's message.
    std::string result;

    std::int64_t token = 0;                // of the last lease
    std::optional<base::uuid> worker_id{}; // the current or the last worker
    std::string worker;                    // that worker's name; empty: unknown
    std::optional<base::time_point> leased_until{};
    bool is_started = false; // the worker has reported that it has begun

    // Not done in time.
    bool is_late(base::time_point now) const
    {
        return due_at &&
               (has_ended(state) ? state == task_state::done && *ended_at > *due_at : now > *due_at);
    }
};

// ---- For the buyer ----

// The newest first. `before` is the cursor: only tasks with a smaller number.
std::vector<task> list_buyer_tasks(db::transaction& tx, const base::uuid& user_id, int limit,
    std::optional<base::uuid> package_id = {}, std::optional<std::int64_t> before = {});

// Nothing if the task belongs to another buyer.
std::optional<task> find_own_task(db::transaction& tx, const base::uuid& user_id, const base::uuid& task_id);

// The buyer cancels a waiting task, and gets the unit back for that day. Throws `request_error`: not_found, or
// conflict if the task is not waiting any more.
void cancel_own_task(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& task_id);

// ---- For staff ----

struct task_filter
{
    std::optional<base::uuid> package_id{};
    std::optional<std::int64_t> course_id{};
    std::optional<task_state> state{};
    std::optional<base::uuid> worker_id{};
    std::optional<base::uuid> user_id{};
    bool only_late = false;               // only open tasks that are overdue
    std::optional<std::int64_t> before{}; // cursor: only tasks with a smaller number
};
// The tasks of the courses that the staff member sees, the newest first.
std::vector<task> list_tasks(
    db::transaction& tx, const site::staff_rights& rights, const task_filter& filter, int limit);

// Throws `request_error` (not_found), also for a task of a course that the staff member may not see.
task load_visible_task(db::transaction& tx, const site::staff_rights& rights, const base::uuid& task_id);

// A lease that has ended; past_leases() lists the oldest first.
struct past_lease
{
    std::string worker; // empty: none is known
    base::time_point leased_at{};
    base::time_point ended_at{};
    lease_outcome outcome{};
    std::string result;
};
std::vector<past_lease> past_leases(db::transaction& tx, const base::uuid& task_id);

// Both throw `request_error`: like load_visible_task(); forbidden if the staff member has read-only access; conflict
// if the task's state does not allow the change. cancel_task also rejects an empty reason. The buyer of a cancelled
// task is notified, and gets the unit back for that day.
void requeue_task(
    db::transaction& tx, const site::actor& by, const site::staff_rights& rights, const base::uuid& task_id);
void cancel_task(db::transaction& tx, const site::actor& by, const site::staff_rights& rights,
    const base::uuid& task_id, const std::string& reason);
// Cancels the waiting tasks of refunded orders. A review that has begun goes on.
void cancel_refunded_tasks(db::transaction& tx);

// ---- Attachments ----

struct task_file
{
    std::string name;
    std::string content;
};
std::optional<task_file> find_task_file(db::transaction& tx, const base::uuid& task_id);
// Deletes the files of tasks that ended more than 90 days ago.
void purge_old_files(db::transaction& tx);

// ---- People ----

// Empty: the account is deleted.
std::string email_of(db::transaction& tx, const base::uuid& user_id);
// Two accounts were merged: moves the data of `from` to `to`.
void merge_account_data(db::transaction& tx, const base::uuid& from, const base::uuid& to);
// An account was deleted: cancels its unfinished tasks and erases its submissions' content. Idempotent.
void anonymize_user_tasks(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::fulfilment
