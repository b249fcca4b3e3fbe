// Finds the lessons that changed after Stepik computed a student's row.
//
// Stepik recomputes a row only when its student does something; until then the row lists the old steps. A
// step that the structure lacks counts as deleted if the lesson was read after the row listed the step.
//
// After a deletion is detected, the next sweep re-evaluates everyone who has started the lesson.
#pragma once

#include "domain/lesson_completion.hpp"

namespace coursegate::stepik_sync {

// A lesson's steps, as the last sync of the structure has them.
struct lesson_steps
{
    std::set<std::int64_t> tasks;       // that can be passed
    std::set<std::int64_t> other_steps; // theory, and steps that no student's grades list
    std::set<std::int64_t> removed_steps;
    std::optional<base::time_point> read_at; // start of the sync
};

// The steps not yet passed in lessons that the student has begun. Only those steps can hold back a pass.
std::vector<step_result> unpassed_steps(const std::vector<step_result>& row);

// `listed_at`: when an earlier read of the row listed the same steps. `lessons`: the lessons whose structure lacks one
// of the row's unpassed steps.
newer_lessons lessons_changed_since(const std::vector<step_result>& row,
    std::optional<base::time_point> listed_at, const std::map<std::int64_t, lesson_steps>& lessons);

} // namespace coursegate::stepik_sync
