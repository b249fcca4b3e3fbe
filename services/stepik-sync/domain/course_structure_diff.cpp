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
std::map<std::int64_t, int> compare_modules(const known_structure& stored_structure,
    const structure_snapshot& snapshot, const std::map<std::int64_t, const course_module*>& modules_before,
    structure_change& out)
{
    std::map<std::int64_t, int> module_position;
    for (const auto& section : out.current.modules) {
        module_position[section.id] = section.position;
        const auto stored_module = modules_before.find(section.id);
        out.differs |= stored_module == modules_before.end() ||
                       stored_module->second->position != section.position ||
                       stored_module->second->title != section.title;
    }
    for (const auto& section : stored_structure.modules) {
        if (module_position.contains(section.id) || snapshot.skipped_modules.contains(section.id))
            continue;
        out.vanished_modules.push_back(section.id);
        out.differs = true;
    }
    return module_position;
}

void compare_steps(const known_structure& stored_structure,
    const std::map<std::int64_t, const known_step*>& known_steps,
    const std::set<std::int64_t>& present_lessons, structure_change& out)
{
    std::set<std::int64_t> present_steps;
    for (const auto& lesson : out.current.lessons)
        for (const auto& step : lesson.steps) {
            present_steps.insert(step.id);
            const auto stored_step = known_steps.find(step.id);
            out.differs |=
                stored_step == known_steps.end() || stored_step->second->is_removed ||
                std::tie(stored_step->second->lesson_id, stored_step->second->position,
                    stored_step->second->block) != std::tie(lesson.id, step.position, step.block) ||
                stored_step->second->gradable != step.gradable ||
                stored_step->second->is_enabled != step.is_enabled ||
                stored_step->second->is_reviewed != step.is_reviewed ||
                stored_step->second->max_submissions != step.max_submissions;
        }
    for (const auto& step : stored_structure.steps) {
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
    const auto& stored = found == known_steps.end() ? unknown : *found->second;
    step.block = stored.block;
    step.is_enabled = stored.is_enabled;
    step.is_reviewed = stored.is_reviewed;
    step.max_submissions = stored.max_submissions;
}

} // namespace

structure_change diff_structure(const known_structure& stored_structure, const structure_snapshot& snapshot,
    const std::set<std::int64_t>& seen_in_grades)
{
    structure_change out;
    out.current = snapshot.structure;

    std::map<std::int64_t, const known_lesson*> lessons_before;
    for (const auto& lesson : stored_structure.lessons)
        lessons_before[lesson.id] = &lesson;
    std::map<std::int64_t, const course_module*> modules_before;
    for (const auto& section : stored_structure.modules)
        modules_before[section.id] = &section;
    std::map<std::int64_t, std::vector<const known_step*>> steps_before;
    for (const auto& step : stored_structure.steps)
        if (!step.is_removed)
            steps_before[step.lesson_id].push_back(&step);

    auto module_position = compare_modules(stored_structure, snapshot, modules_before, out);
    std::map<std::int64_t, const known_step*> known_steps;
    for (const auto& step : stored_structure.steps)
        known_steps[step.id] = &step;

    // Lessons in the snapshot
    std::set<std::int64_t> present;
    for (auto& lesson : out.current.lessons) {
        present.insert(lesson.id);
        const auto found = lessons_before.find(lesson.id);
        const known_lesson* stored_lesson = found == lessons_before.end() ? nullptr : found->second;

        if (lesson.opaque) {
            if (lesson.steps.empty())
                for (const known_step* step : steps_before[lesson.id])
                    lesson.steps.push_back({step->id, step->position, step->block, step->gradable,
                        step->is_enabled, step->is_reviewed, step->max_submissions});
            if (lesson.title.empty() && stored_lesson != nullptr)
                lesson.title = stored_lesson->title;
        }
        for (auto& step : lesson.steps) {
            if (step.block.empty())
                keep_known_details(known_steps, step);
            step.gradable = !is_theory(step.block) || seen_in_grades.contains(step.id);
        }
        out.steps += static_cast<int>(lesson.steps.size());

        if (stored_lesson == nullptr || stored_lesson->is_removed) {
            out.added.push_back(lesson.id);
            continue;
        }
        const auto module_before = modules_before.find(stored_lesson->module_id);
        const bool module_moved = module_before != modules_before.end() &&
                                  module_before->second->position != module_position[lesson.module_id];
        if (stored_lesson->module_id != lesson.module_id || stored_lesson->position != lesson.position ||
            module_moved)
            out.moved.push_back(lesson.id);
        out.differs |= stored_lesson->title != lesson.title || stored_lesson->period != lesson.period;
    }

    // Lessons missing from the snapshot
    for (const auto& lesson : stored_structure.lessons) {
        if (lesson.is_removed || present.contains(lesson.id) || snapshot.units_incomplete ||
            snapshot.skipped_modules.contains(lesson.module_id))
            continue;
        out.removed.push_back(lesson.id);
    }

    compare_steps(stored_structure, known_steps, present, out);
    for (const auto& lesson : out.current.lessons)
        if (lesson.gradable_steps() == 0)
            out.lessons_without_tasks.push_back(lesson.id);

    for (auto* ids : {&out.added, &out.moved, &out.removed, &out.lessons_without_tasks})
        std::sort(ids->begin(), ids->end());
    out.differs |= !out.added.empty() || !out.moved.empty() || !out.removed.empty();
    return out;
}

} // namespace coursegate::stepik_sync
