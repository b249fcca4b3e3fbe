// Decides what to do with each lesson of a student's courses.
//
// The rules themselves are in libs/courses (access_verdict.hpp), because pages and previews apply them too. This step
// gives them their input, and adds what a grant records: its cause and its times.
#pragma once

#include "domain/facts/student.hpp"

namespace coursegate::boomstream_grant {

using courses::access_action;
using courses::reason;

// Why and since when a student may have a lesson.
struct access_origin
{
    grant_cause cause = grant_cause::on_pass;
    base::time_point since{};
    bool in_first_sweep = false;  // the student had earned it before the course was connected
    std::optional<pass> passed{}; // set if a pass was the last condition that the student met
    std::optional<std::string>
        entitled_by{}; // set if access ends with an entitlement: the slice that gave it
};

struct lesson_decision
{
    lesson_key key;
    courses::held_lesson held; // its recorded unlocks, and the last manual grant or lock
    courses::verdict verdict;  // `verdict.action` says what becomes of its grants
    access_origin origin;      // valid if the verdict has a basis
    published_verdict published;
};

// Course by course, in the order of the lessons. Lessons that Stepik no longer lists come last in their course.
using lesson_decisions = std::vector<lesson_decision>;
using held_lessons_by_course = std::map<std::int64_t, courses::held_lessons>;

lesson_decisions decide_lessons(const plan_facts& facts, const held_lessons_by_course& held_lessons);

// Null if no course of the student has ever had the lesson.
const lesson_decision* find_decision(const lesson_decisions& lessons, const lesson_key& key);

// The videos of a lesson that are in one subscription. They make one grant.
struct subscription_videos
{
    std::string subscription;
    std::vector<std::string> videos;
};

// Empty unless the verdict is to deliver the lesson, and the types of all its subscriptions are known.
std::vector<subscription_videos> videos_to_deliver(
    const course_settings& course, const lesson_decision& lesson);

} // namespace coursegate::boomstream_grant
