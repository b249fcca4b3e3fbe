// Whether a student can solve a task now, and if not, why. These states only select the explanation: they never take a
// pass or a video away. learning.v_blocked_lessons repeats three of them in SQL for authors' lists.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/courses/access_trail.hpp"

namespace coursegate::courses {

// Of a task that Stepik does not report as passed; every other task is solved. Sorted by what a student needs to know
// first.
// API: Progress.missing_steps.state.
enum class task_state
{
    unsolved, // it can be solved now
    not_open,
    closed,
    no_attempts_left,
    waiting_for_review,
};
BOOST_DESCRIBE_ENUM(task_state, unsolved, not_open, closed, no_attempts_left, waiting_for_review)

constexpr task_state fallback_of(task_state)
{
    return task_state::unsolved;
}

task_state task_state_of(const trail_progress::missing_step& task, const lesson& in, base::time_point now);

// The task that the student is told about.
struct next_task
{
    task_state state = task_state::unsolved;
    trail_progress::missing_step step{};     // without a position if no task is known
    std::optional<int> exhausted_position{}; // of the lesson's first task without attempts left

    // Solving this task does not unlock the video at once, even if it is the last.
    bool has_caveat() const { return step.position && (step.is_reviewed || exhausted_position); }
};

// A task that can be solved now, if there is one. A reviewed task comes after the others, because without a gradebook
// we cannot see that it has been sent.
next_task next_task_of(const access_trail& trail);

} // namespace coursegate::courses
