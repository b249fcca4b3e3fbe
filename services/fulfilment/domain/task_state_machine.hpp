// The state machine of a task. All code that changes a task's state must call next_state().
//
//   trigger         from                     to
//   leased          waiting                  leased
//   done            leased                   done
//   attempt_failed  leased                   waiting
//   abandoned       leased                   failed
//   requeued        failed                   waiting
//   resumed         waiting, failed          leased
//   cancelled       waiting, leased, failed  cancelled
#pragma once

#include "coursegate/base/enums.hpp"

#include <chrono>
#include <optional>

namespace coursegate::fulfilment {

// Column: fulfilment.tasks.state. API: TaskState.
enum class task_state
{
    waiting,
    leased, // a worker holds the task until the lease ends
    done,
    failed, // a dead letter: not retried until staff requeue it
    cancelled,
};
BOOST_DESCRIBE_ENUM(task_state, waiting, leased, done, failed, cancelled)

enum class task_trigger
{
    leased,
    extended,
    done,
    attempt_failed, // the lease ended without a result, and the task may be retried
    abandoned,      // the lease ended without a result, and there is no retry
    cancelled,
    requeued, // by staff; resets the count of attempts
    resumed,  // a result has come for the last lease, which had run out
};

// Column: fulfilment.lease_results.outcome.
BOOST_DEFINE_ENUM_CLASS(lease_outcome, done, failed, expired, cancelled)

// The new state; nothing if the transition is not allowed.
std::optional<task_state> next_state(task_state state, task_trigger trigger);

inline bool has_ended(task_state state)
{
    switch (state) {
    case task_state::waiting:
    case task_state::leased:
        return false;
    case task_state::done:
    case task_state::failed:
    case task_state::cancelled:
        break;
    }
    return true;
}

// The retry delay after `failed_attempt_count` failed attempts: `first`, doubled with each further attempt, at most a
// day.
std::chrono::seconds retry_delay_after(int failed_attempt_count, std::chrono::seconds first);

} // namespace coursegate::fulfilment
