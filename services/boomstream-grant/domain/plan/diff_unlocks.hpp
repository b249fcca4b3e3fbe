// Records why the student has each lesson, so that it stays unlocked when the rules change (decision 123).
//
// An unlock becomes binding once it is *sent*: a call for its lesson has been claimed, or none is needed. Until then it
// is withdrawn if the rules no longer give the lesson, so that an author can take a mistaken rule back.
#pragma once

#include "domain/plan/decide_lessons.hpp"

namespace coursegate::boomstream_grant {

struct new_unlock
{
    std::int64_t course_id = 0;
    courses::unlock unlock;
};

struct unlock_changes
{
    std::vector<new_unlock> added;
    // The ids of unsent unlocks that become binding because their video has moved to another lesson.
    std::vector<std::int64_t> sent;
    std::vector<std::int64_t> withdrawn; // the ids of unsent unlocks that the rules no longer give
};

unlock_changes diff_unlocks(
    const plan_facts& facts, const lesson_decisions& lessons, const grant_map& grants_after);

} // namespace coursegate::boomstream_grant
