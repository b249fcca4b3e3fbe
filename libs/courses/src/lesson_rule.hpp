// What a lesson's rule and date say about one student, before purchases, manual decisions and restrictions.
#pragma once

#include "coursegate/courses/access_verdict.hpp"

namespace coursegate::courses {

// All that is known about one student and one lesson.
struct lesson_context
{
    const courses::course& course;
    const unlock_conditions& lesson;
    const student_status& student;
    const lesson_status& facts;
    base::time_point now;
};

// What unlocks a lesson, or why nothing does.
struct rule_result
{
    bool unlocks = false;
    courses::reason reason = courses::reason::not_passed;
    bool unlocks_next = false; // a lesson with the rule with_previous may follow this one
    // Who would hold a lesson that this one unlocks. Only the holder and the request of each are set.
    std::vector<unlock> holders{};
    // These three are as in `verdict`.
    std::optional<std::size_t> entitlement{};
    std::optional<base::time_point> opens_at{};
    std::optional<base::time_point> not_before{};
};

// A missing date counts as earlier than every date.
inline bool is_after(std::optional<base::time_point> date, std::optional<base::time_point> other)
{
    return date > other;
}

// `previous` is the result for the lesson before this one, and null for the first.
rule_result apply_rule_and_date(const lesson_context& context, const rule_result* previous);

} // namespace coursegate::courses
