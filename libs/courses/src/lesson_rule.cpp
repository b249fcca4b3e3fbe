#include "lesson_rule.hpp"

#include <stdexcept>

namespace coursegate::courses {
namespace {

rule_result rule_met(reason basis, std::vector<unlock> holders)
{
    return {.unlocks = true, .reason = basis, .unlocks_next = true, .holders = std::move(holders)};
}

rule_result met_on_stepik(reason basis, const student_status& student)
{
    return rule_met(basis, {{.stepik_user_id = student.stepik_user_id}});
}

rule_result scheduled_for(base::time_point date)
{
    return {.reason = reason::scheduled, .opens_at = date, .not_before = date};
}

rule_result apply_on_pass(const lesson_context& context)
{
    if (context.facts.passed)
        return met_on_stepik(reason::passed, context.student);
    if (context.facts.in_review && context.course.unlock_on_review)
        return met_on_stepik(reason::sent_for_review, context.student);
    return {.reason = context.lesson.has_tasks ? reason::not_passed : reason::cannot_be_passed};
}

rule_result apply_on_enrollment(const student_status& student)
{
    return student.joined_at ? met_on_stepik(reason::enrolled, student)
                             : rule_result{.reason = reason::not_enrolled};
}

rule_result apply_with_previous(const lesson_context& context, const rule_result* previous)
{
    const auto& [course, lesson, student, facts, now] = context;
    if (lesson.pass_also_unlocks && facts.passed)
        return met_on_stepik(reason::passed, student);
    if (is_after(lesson.begins_at, now) && (previous != nullptr || student.joined_at))
        return {.reason = reason::module_not_open, .opens_at = lesson.begins_at};
    if (previous == nullptr)
        return apply_on_enrollment(student); // the first lesson needs only the enrollment
    if (previous->reason == reason::scheduled)
        return scheduled_for(*previous->not_before);
    if (previous->unlocks_next)
        return rule_met(reason::with_previous, previous->holders);
    return {.reason = reason::previous_not_open,
        .opens_at = previous->opens_at,
        .not_before = previous->not_before};
}

rule_result apply_after_days(const lesson_context& context)
{
    if (!context.student.joined_at)
        return {.reason = reason::not_enrolled};
    const auto day = add_days(*context.student.joined_at, context.lesson.days);
    return day > context.now ? rule_result{.reason = reason::too_early, .opens_at = day}
                             : met_on_stepik(reason::days_passed, context.student);
}

// Stepik keeps no progress for an account that is not linked, or for a teacher. Their lessons unlock only by a rule
// that needs none, or by a pass from before they taught.
std::optional<reason> why_without_progress(const lesson_context& context, const rule_result* previous)
{
    const auto& [course, lesson, student, facts, now] = context;
    const bool follows_previous =
        lesson.rule == rule_kind::with_previous && previous != nullptr && previous->unlocks_next;
    if (lesson.rule == rule_kind::always || lesson.rule == rule_kind::manual || follows_previous)
        return std::nullopt;
    if (student.has_account && !student.stepik_user_id)
        return reason::no_stepik_account;
    if (student.teaches && !(facts.passed && (lesson.rule == rule_kind::on_pass || lesson.pass_also_unlocks)))
        return reason::teaches;
    return std::nullopt;
}

rule_result apply_rule(const lesson_context& context, const rule_result* previous)
{
    if (context.lesson.is_removed)
        return {.reason = reason::not_in_course};
    if (context.student.has_left)
        return {.reason = reason::left_course};
    if (const auto denial = why_without_progress(context, previous))
        return {.reason = *denial};
    switch (context.lesson.rule) {
    case rule_kind::always:
        return rule_met(reason::always, {unlock{}});
    case rule_kind::manual:
        return {.reason = reason::waits_for_author};
    case rule_kind::on_pass:
        return apply_on_pass(context);
    case rule_kind::on_enrollment:
        return apply_on_enrollment(context.student);
    case rule_kind::with_previous:
        return apply_with_previous(context, previous);
    case rule_kind::after_days:
        return apply_after_days(context);
    }
    throw std::logic_error("courses: unhandled rule type");
}

// Whether the student can remove this obstacle or wait it out. If so, they should also be told the lesson's date.
bool is_temporary_denial(reason denial)
{
    return denial == reason::not_passed || denial == reason::previous_not_open ||
           denial == reason::module_not_open || denial == reason::not_enrolled ||
           denial == reason::no_stepik_account;
}

} // namespace

rule_result apply_rule_and_date(const lesson_context& context, const rule_result* previous)
{
    const auto rule = apply_rule(context, previous);
    const auto& date = context.lesson.not_before;
    // Of two dates, the later one counts.
    if (!is_after(date, context.now) || !is_after(date, rule.not_before))
        return rule;
    const bool only_waits =
        rule.reason == reason::scheduled || (rule.reason == reason::too_early && rule.opens_at <= date);
    if (rule.unlocks || only_waits)
        return scheduled_for(*date);
    if (is_temporary_denial(rule.reason))
        return {.reason = rule.reason, .opens_at = rule.opens_at, .not_before = date};
    return rule;
}

} // namespace coursegate::courses
