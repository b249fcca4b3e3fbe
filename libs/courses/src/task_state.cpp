#include "coursegate/courses/task_state.hpp"

#include <utility>

namespace coursegate::courses {

task_state task_state_of(const trail_progress::missing_step& task, const lesson& in, base::time_point now)
{
    if (task.is_in_review)
        return task_state::waiting_for_review;
    if (in.begins_at && *in.begins_at > now)
        return task_state::not_open;
    if (in.closes_at && *in.closes_at <= now)
        return task_state::closed;
    if (task.max_submissions > 0 && task.submissions >= task.max_submissions)
        return task_state::no_attempts_left;
    return task_state::unsolved;
}

next_task next_task_of(const access_trail& trail)
{
    next_task out;
    if (!trail.progress || trail.progress->missing.empty()) {
        out.state = task_state_of(out.step, trail.lesson, trail.now);
        return out;
    }
    for (const auto& task : trail.progress->missing) {
        const auto state = task_state_of(task, trail.lesson, trail.now);
        if (state == task_state::no_attempts_left && !out.exhausted_position)
            out.exhausted_position = task.position;
        if (&task == &trail.progress->missing.front() ||
            std::pair(state, task.is_reviewed) < std::pair(out.state, out.step.is_reviewed))
        {
            out.state = state;
            out.step = task;
        }
    }
    return out;
}

} // namespace coursegate::courses
