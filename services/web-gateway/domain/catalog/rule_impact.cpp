#include "domain/catalog/rule_impact.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::vector<std::int64_t> newly_unlocked_lessons(const courses::course& course,
    const std::vector<unlock_conditions>& before, const std::vector<unlock_conditions>& after,
    const student_status& student, base::time_point now)
{
    const auto under_old_rules = evaluate_access(course, before, student, now);
    const auto would_be = evaluate_access(course, after, student, now);
    std::vector<std::int64_t> out;
    for (std::size_t i = 0; i < after.size(); ++i)
        if (would_be[i].open && !under_old_rules[i].open)
            out.push_back(after[i].lesson_id);
    return out;
}

bool is_outside_course(const student_status& student)
{
    return !student.joined_at && student.entitlements.empty() &&
           std::none_of(student.lessons.begin(), student.lessons.end(),
               [](const lesson_status& l) { return l.is_held_permanently(); });
}

std::vector<access_rule> replace_rule(std::vector<access_rule> rules, rule_scope scope, std::int64_t scope_id,
    const std::optional<access_rule>& rule)
{
    std::erase_if(rules, [&](const access_rule& r) { return r.scope == scope && r.scope_id == scope_id; });
    if (rule)
        rules.push_back(*rule);
    return rules;
}

std::vector<std::optional<base::time_point>> former_rule_times(const std::vector<lesson>& structure,
    const std::vector<access_rule>& before, const std::vector<access_rule>& after, const rule_times& saved)
{
    std::vector<std::optional<base::time_point>> out;
    std::optional<base::time_point> former;
    for (const auto& lesson : structure) {
        out.emplace_back();
        if (lesson.is_removed)
            continue;
        const auto under_old_rules = rule_for(lesson, before);
        const auto would_be = rule_for(lesson, after);
        const bool changes = under_old_rules.rule != would_be.rule || under_old_rules.days != would_be.days;
        const auto time = under_old_rules.scope
                              ? saved.find({*under_old_rules.scope, under_old_rules.scope_id})
                              : saved.end();
        if (changes && time != saved.end())
            former = time->second;
        else if (changes || under_old_rules.rule != rule_kind::with_previous)
            former.reset();
        out.back() = former;
    }
    return out;
}

std::vector<std::int64_t> lessons_unlocked_only_by(const courses::course& course, const rule_change& change,
    const student_status& student, base::time_point now)
{
    const auto& after = change.after;
    if (std::ranges::all_of(
            student.lessons, [](const lesson_status& lesson) { return lesson.unlocks.empty(); }))
        return {};
    // Evaluate the rules alone. Leaving the course, a closure and expired access lock everything, but can be reversed,
    // so they are ignored here.
    auto running = course;
    running.access_until.reset();
    auto newcomer = student;
    newcomer.has_left = false;
    newcomer.own_end.reset();
    newcomer.is_closed = false;
    for (auto& lesson : newcomer.lessons)
        lesson.unlocks.clear();
    const auto current = evaluate_access(running, change.before, newcomer, now);
    const auto would_be = evaluate_access(running, after, newcomer, now);
    const auto is_still_earned_in = [&](std::int64_t lesson_id) {
        const auto found = std::ranges::find(after, lesson_id, &unlock_conditions::lesson_id);
        if (found == after.end())
            return false;
        const auto i = static_cast<std::size_t>(found - after.begin());
        return would_be[i].basis ||
               (found->is_removed && found->rule == rule_kind::on_pass && student.lessons[i].passed);
    };
    std::vector<std::int64_t> out;
    for (std::size_t i = 0; i < after.size(); ++i) {
        const auto& lesson = student.lessons[i];
        const auto is_kept = [&](const courses::unlock& held) {
            const bool predates_rule = held.unlocked_at < change.former_rule_times[i];
            return (held.is_permanent() || !lesson.is_held_permanently()) &&
                   (predates_rule || is_still_earned_in(held.lesson_id));
        };
        if (!lesson.unlocks.empty() && current[i].basis && !would_be[i].basis &&
            std::ranges::none_of(lesson.unlocks, is_kept))
            out.push_back(after[i].lesson_id);
    }
    return out;
}

} // namespace coursegate::web_gateway
