#include "domain/course_structure_diff.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::stepik_sync {

int course_lesson::gradable_steps() const
{
    if (opaque && steps.empty())
        return 1;
    return static_cast<int>(
        std::count_if(steps.begin(), steps.end(), [](const course_step& step) { return step.gradable; }));
}

namespace {

// Records module changes in `out`. Returns the position of each current module.
std::map<std::int64_t, int> compare_modules(const known_structure& known, const structure_snapshot& reading,
    const std::map<std::int64_t, const course_module*>& modules_before, structure_change& out)
{
    std::map<std::int64_t, int> module_position;
    for (const auto& section : out.now.modules) {
        module_position[section.id] = section.position;
        const auto before = modules_before.find(section.id);
        out.differs |= before == modules_before.end() || before->second->position != section.position ||
                       before->second->title != section.title;
    }
    for (const auto& section : known.modules) {
        if (module_position.contains(section.id) || reading.skipped_modules.contains(section.id))
            continue;
        out.vanished_modules.push_back(section.id);
        out.differs = true;
    }
    return module_position;
}

void compare_steps(const known_structure& known, const std::map<std::int64_t, const known_step*>& known_steps,
    const std::set<std::int64_t>& present_lessons, structure_change& out)
{
    std::set<std::int64_t> present_steps;
    for (const auto& lesson : out.now.lessons)
        for (const auto& step : lesson.steps) {
            present_steps.insert(step.id);
            const auto before = known_steps.find(step.id);
            out.differs |= before == known_steps.end() || before->second->is_removed ||
                           std::tie(before->second->lesson_id, before->second->position,
                               before->second->block) != std::tie(lesson.id, step.position, step.block) ||
                           before->second->gradable != step.gradable ||
                           before->second->is_enabled != step.is_enabled ||
                           before->second->is_reviewed != step.is_reviewed ||
                           before->second->max_submissions != step.max_submissions;
        }
    for (const auto& step : known.steps) {
        // Keep the steps of lessons that were not read (skipped module, unreadable unit).
        if (step.is_removed || present_steps.contains(step.id) || !present_lessons.contains(step.lesson_id))
            continue;
        out.vanished_steps.push_back(step.id);
        out.differs = true;
    }
}

// For a step that Stepik did not return.
void keep_known_details(const std::map<std::int64_t, const known_step*>& known_steps, course_step& step)
{
    const known_step unknown{.block = "unknown"};
    const auto found = known_steps.find(step.id);
    const auto& was = found == known_steps.end() ? unknown : *found->second;
    step.block = was.block;
    step.is_enabled = was.is_enabled;
    step.is_reviewed = was.is_reviewed;
    step.max_submissions = was.max_submissions;
}

} // namespace

structure_change diff_structure(const known_structure& known, const structure_snapshot& reading,
    const std::set<std::int64_t>& seen_in_grades)
{
    structure_change out;
    out.now = reading.read;

    std::map<std::int64_t, const known_lesson*> lessons_before;
    for (const auto& lesson : known.lessons)
        lessons_before[lesson.id] = &lesson;
    std::map<std::int64_t, const course_module*> modules_before;
    for (const auto& section : known.modules)
        modules_before[section.id] = &section;
    std::map<std::int64_t, std::vector<const known_step*>> steps_before;
    for (const auto& step : known.steps)
        if (!step.is_removed)
            steps_before[step.lesson_id].push_back(&step);

    auto module_position = compare_modules(known, reading, modules_before, out);
    std::map<std::int64_t, const known_step*> known_steps;
    for (const auto& step : known.steps)
        known_steps[step.id] = &step;

    // Lessons in the snapshot
    std::set<std::int64_t> present;
    for (auto& lesson : out.now.lessons) {
        present.insert(lesson.id);
        const auto found = lessons_before.find(lesson.id);
        const known_lesson* before = found == lessons_before.end() ? nullptr : found->second;

        if (lesson.opaque) {
            if (lesson.steps.empty())
                for (const known_step* step : steps_before[lesson.id])
                    lesson.steps.push_back({step->id, step->position, step->block, step->gradable,
                        step->is_enabled, step->is_reviewed, step->max_submissions});
            if (lesson.title.empty() && before != nullptr)
                lesson.title = before->title;
        }
        for (auto& step : lesson.steps) {
            if (step.block.empty())
                keep_known_details(known_steps, step);
            step.gradable = !is_theory(step.block) || seen_in_grades.contains(step.id);
        }
        out.steps += static_cast<int>(lesson.steps.size());

        if (before == nullptr || before->is_removed) {
            out.added.push_back(lesson.id);
            continue;
        }
        const auto module_before = modules_before.find(before->module_id);
        const bool module_moved = module_before != modules_before.end() &&
                                  module_before->second->position != module_position[lesson.module_id];
        if (before->module_id != lesson.module_id || before->position != lesson.position || module_moved)
            out.moved.push_back(lesson.id);
        out.differs |= before->title != lesson.title || before->period != lesson.period;
    }

    // Lessons missing from the snapshot
    for (const auto& lesson : known.lessons) {
        if (lesson.is_removed || present.contains(lesson.id) || reading.units_incomplete ||
            reading.skipped_modules.contains(lesson.module_id))
            continue;
        out.removed.push_back(lesson.id);
    }

    compare_steps(known, known_steps, present, out);
    for (const auto& lesson : out.now.lessons)
        if (lesson.gradable_steps() == 0)
            out.lessons_without_tasks.push_back(lesson.id);

    for (auto* ids : {&out.added, &out.moved, &out.removed, &out.lessons_without_tasks})
        std::sort(ids->begin(), ids->end());
    out.differs |= !out.added.empty() || !out.moved.empty() || !out.removed.empty();
    return out;
}

} // namespace coursegate::stepik_sync
