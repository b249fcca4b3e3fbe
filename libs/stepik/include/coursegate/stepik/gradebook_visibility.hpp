// Stepik may refuse a gradebook with a 200 that shows less, instead of a 403. We have not observed which of the two it
// does, so stepik-sync and the probe both use these rules to recognise a suspiciously short gradebook.
#pragma once

#include <optional>

namespace coursegate::stepik {

// `students`: the rows of a complete gradebook, without staff. `learners`: the course's own count, which may include
// staff.
constexpr bool lists_too_few(int students, std::optional<int> learners)
{
    return students == 0 || 2 * students < learners.value_or(0);
}

// The gradebook belongs to a plan that the course lacks, so progress has to come from the students' own tokens.
constexpr bool is_gradebook_withheld(int students, std::optional<int> learners, bool needs_plan)
{
    return needs_plan && lists_too_few(students, learners);
}

// A new course may have only its author and a colleague as learners.
constexpr bool is_suspiciously_short(int students, std::optional<int> learners)
{
    return lists_too_few(students, learners) && learners > (students == 0 ? 2 : 20);
}

} // namespace coursegate::stepik
