// Records why the student has each lesson, so that it stays unlocked when the rules change (decision 123).
//
// An unlock counts once it is sent: Boomstream has been asked for its lesson, or need not be. Until then it follows the
// rules in both directions, so that an author can take a mistaken rule back.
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
    // The ids of unsent ones that count from now on, because their video has moved.
    std::vector<std::int64_t> sent;
    std::vector<std::int64_t> withdrawn; // the ids of unsent ones that are no longer earned on those terms
};

unlock_changes diff_unlocks(
    const plan_facts& facts, const lesson_decisions& lessons, const grant_map& grants_after);

} // namespace coursegate::boomstream_grant
