#include "domain/changed_lessons.hpp"

namespace coursegate::stepik_sync {

std::vector<step_result> unpassed_steps(const std::vector<step_result>& row)
{
    std::set<std::int64_t> started_lessons;
    for (const auto& step : row)
        if (step.is_passed || step.is_in_review)
            started_lessons.insert(step.lesson_id);
    std::vector<step_result> unpassed;
    for (const auto& step : row)
        if (!step.is_passed && started_lessons.contains(step.lesson_id))
            unpassed.push_back(step);
    return unpassed;
}

newer_lessons lessons_changed_since(const std::vector<step_result>& row,
    std::optional<base::time_point> listed_at, const std::map<std::int64_t, lesson_steps>& lessons)
{
    newer_lessons changed;
    if (lessons.empty())
        return changed;
    std::map<std::int64_t, std::set<std::int64_t>> uncertain_steps;
    std::set<std::int64_t> unreadable;
    for (const auto& step : unpassed_steps(row)) {
        const auto found = lessons.find(step.lesson_id);
        if (found == lessons.end())
            continue;
        const auto& lesson = found->second;
        if (step.step_id == 0)
            unreadable.insert(step.lesson_id);
        else if (lesson.tasks.contains(step.step_id) || lesson.other_steps.contains(step.step_id))
            continue;
        else if (lesson.removed_steps.contains(step.step_id) || (listed_at && lesson.read_at > listed_at))
            changed[step.lesson_id].tasks = lesson.tasks;
        else {
            changed[step.lesson_id].is_uncertain = true;
            uncertain_steps[step.lesson_id].insert(step.step_id);
        }
    }
    // A step that may be new counts as a task until we know.
    for (auto& [lesson, steps] : uncertain_steps)
        if (auto& tasks = changed[lesson].tasks)
            tasks->merge(steps);
    // An entry without an id could be any step, so the row alone decides, as usual.
    for (const auto lesson : unreadable)
        changed.erase(lesson);
    return changed;
}

} // namespace coursegate::stepik_sync
