// Computes which lessons a rule change would unlock, before it is saved.
#pragma once

#include "domain/course.hpp"

#include "coursegate/courses/access_verdict.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The lessons that would unlock to a student at once if `after` replaced `before`. Both are the unlock conditions of
// the same lessons, under two sets of rules.
std::vector<std::int64_t> newly_unlocked_lessons(const courses::course& course,
    const std::vector<unlock_conditions>& before, const std::vector<unlock_conditions>& after,
    const student_status& student, base::time_point now);

// Whether the person is unrelated to the course: not enrolled, without entitlements, and without an unlocked lesson.
bool is_outside_course(const student_status& student);

// The rules with the rule of one scope replaced; an empty `rule` removes it.
std::vector<access_rule> replace_rule(std::vector<access_rule> rules, rule_scope scope, std::int64_t scope_id,
    const std::optional<access_rule>& rule);

// When each rule was saved, by its scope and scope ID.
using rule_times = std::map<std::pair<rule_scope, std::int64_t>, base::time_point>;

// For each lesson of `structure`, when the rule was saved that `after` replaces; empty if there is none. A lesson that
// unlocks with the previous one shares that lesson's former rule.
std::vector<std::optional<base::time_point>> former_rule_times(const std::vector<lesson>& structure,
    const std::vector<access_rule>& before, const std::vector<access_rule>& after, const rule_times& saved);

// The three lists are parallel.
struct rule_change
{
    std::vector<unlock_conditions> before, after;
    std::vector<std::optional<base::time_point>> former_rule_times;
};

// The student's unlocked lessons that `before` allows, and that nothing would unlock under `after`: no rule, pass,
// purchase or manual grant. Videos that the student had before the former rule, or earned in another lesson, are left out.
std::vector<std::int64_t> lessons_unlocked_only_by(const courses::course& course, const rule_change& change,
    const student_status& student, base::time_point now);

} // namespace coursegate::web_gateway
