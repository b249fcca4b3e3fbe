// How leases end: every way there is goes through end_lease(). For storage/ alone.
#pragma once

#include "domain/task.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::fulfilment {

// What clients of the API switch on, beside the general ones.
namespace slug {
inline constexpr std::string_view task_state = "task_state"; // it can't happen to the task now
inline constexpr std::string_view lease_lost = "lease_lost"; // somebody else has the task, or had it
inline constexpr std::string_view no_unit_left = "no_unit_left";
} // namespace slug

// A task whose row is locked, and what is needed to decide.
struct locked_task
{
    base::uuid task_id{};
    std::int64_t number = 0;
    base::uuid package_id{};
    std::int64_t course_id = 0;
    std::string title;
    base::uuid user_id{};
    task_state state = task_state::waiting;
    int tries = 0;
    int most_tries = 0;
    int retry_seconds = 0;
    std::int64_t token = 0;
    std::optional<base::uuid> worker_id{};
    bool begun = false;
};
std::optional<locked_task> lock_task(db::transaction& tx, const base::uuid& task_id);

struct lease_end
{
    task_news news = task_news::done; // done, tried, given_up or cancelled, that after() allows
    std::string outcome;              // "done", "failed", "expired", "cancelled"
    std::string said;
    site::actor by{};
};
// Writes the task, what became of its lease, the event, and the notice to the buyer.
void end_lease(db::transaction& tx, const locked_task& t, const lease_end& e);

// tried, or given_up where that was the last try. Who let a lease run out and had not begun has tried nothing.
task_news after_failure(const locked_task& t);
task_news after_expiry(const locked_task& t);

// False where after() does not allow it. The second one is for the buyer: nobody has it, and nobody is told.
bool cancel(db::transaction& tx, const site::actor& by, const base::uuid& task_id, const std::string& reason);
bool cancel_waiting(db::transaction& tx, const site::actor& by, const base::uuid& task_id);

// Once this is committed, workers that wait for a task look again.
void call_workers(db::transaction& tx);
inline constexpr std::string_view work_channel =
    "fulfilment_work"; // of NOTIFY, and the topic of wake_after_commit

} // namespace coursegate::fulfilment
