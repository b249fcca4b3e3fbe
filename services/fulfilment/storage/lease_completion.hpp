// How leases end: every path goes through end_lease(). Private to storage/.
#pragma once

#include "domain/task_state_machine.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::fulfilment {

// This service's own error codes, which API clients switch on.
namespace slug {
inline constexpr std::string_view task_state = "task_state"; // not allowed in the task's current state
inline constexpr std::string_view lease_lost = "lease_lost"; // another worker has or had the task
inline constexpr std::string_view storage_full = "storage_full";
inline constexpr std::string_view no_submissions_left = "no_submissions_left";
inline constexpr std::string_view too_many_attempts = "too_many_attempts";
} // namespace slug

// A task whose row is locked, with the fields that decide its next state.
struct locked_task
{
    base::uuid task_id{};
    std::int64_t number = 0;
    base::uuid package_id{};
    std::int64_t course_id = 0;
    std::string title;
    base::uuid user_id{};
    task_state state = task_state::waiting;
    int failed_attempt_count = 0;
    int max_attempts = 0;
    int retry_seconds = 0;
    std::int64_t token = 0;
    std::optional<base::uuid> worker_id{};
    bool is_started = false;
};
std::optional<locked_task> lock_task(db::transaction& tx, const base::uuid& task_id);

struct lease_end
{
    // done, attempt_failed, abandoned or cancelled; next_state() must allow it
    task_trigger trigger = task_trigger::done;
    lease_outcome outcome = lease_outcome::done;
    std::string message;
    site::actor by{};
};
// Updates the task, records the lease's outcome, and publishes the event and the buyer's notification.
void end_lease(db::transaction& tx, const locked_task& task, const lease_end& ending);

// Both return attempt_failed, or abandoned if that was the last attempt. An expired lease does not count if the worker
// had not begun the task.
task_trigger trigger_on_failure(const locked_task& task);
task_trigger trigger_on_expiry(const locked_task& task);

// Both return false if next_state() does not allow cancelling. cancel_queued_task is for the buyer: it cancels only a
// waiting task, and notifies nobody.
bool try_cancel_task(
    db::transaction& tx, const site::actor& by, const base::uuid& task_id, const std::string& reason);
bool cancel_queued_task(db::transaction& tx, const site::actor& by, const base::uuid& task_id);

// Replaces the feedback of a task that is done, and notifies the buyer. The same text again changes nothing. Returns
// false for a task in any other state.
bool try_correct_result(
    db::transaction& tx, const site::actor& by, const base::uuid& task_id, const std::string& result);

// Wakes the workers that wait for a task when this transaction commits.
void wake_workers(db::transaction& tx);
// The NOTIFY channel, and the topic of wake_after_commit.
inline constexpr std::string_view work_channel = "fulfilment_work";

} // namespace coursegate::fulfilment
