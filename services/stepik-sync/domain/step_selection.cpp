#include "domain/step_selection.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

// The current lessons are those that the student has begun, and then those after the furthest solved task.
task_selection::task_selection(std::vector<step_result> tasks) : tasks_(std::move(tasks))
{
    std::set<std::int64_t> started_lessons;
    auto after_furthest = tasks_.begin();
    for (auto task = tasks_.begin(); task != tasks_.end(); ++task)
        if (task->is_passed) {
            started_lessons.insert(task->lesson_id);
            after_furthest = task + 1;
        }
    std::rotate(tasks_.begin(), after_furthest, tasks_.end());
    std::stable_partition(tasks_.begin(), tasks_.end(),
        [&](const step_result& task) { return started_lessons.contains(task.lesson_id); });
}

std::vector<std::int64_t> task_selection::next_step_ids(std::size_t max_ids)
{
    std::set<std::int64_t> lessons;
    std::set<std::int64_t> required;
    std::vector<std::int64_t> candidates;
    for (const auto& task : tasks_) {
        if (task.is_passed)
            continue;
        const bool is_first_of_lesson = lessons.insert(task.lesson_id).second;
        if (requested_.contains(task.step_id))
            continue;
        candidates.push_back(task.step_id);
        if ((is_first_of_lesson || advanced_lessons_.contains(task.lesson_id)) && required.size() < max_ids)
            required.insert(task.step_id);
    }
    if (required.empty())
        return {};

    auto step_ids = std::move(required);
    for (const auto id : candidates)
        if (step_ids.size() < max_ids)
            step_ids.insert(id);
    std::erase_if(candidates, [&](std::int64_t id) { return !step_ids.contains(id); });
    requested_.merge(step_ids);
    return candidates;
}

void task_selection::mark_passed(std::int64_t step_id)
{
    const auto task = std::ranges::find(tasks_, step_id, &step_result::step_id);
    if (task == tasks_.end() || !requested_.contains(step_id))
        return;
    task->is_passed = true;
    advanced_lessons_.insert(task->lesson_id);
}

} // namespace coursegate::stepik_sync
