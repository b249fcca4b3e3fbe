#include "coursegate/courses/access_verdict.hpp"

#include <algorithm>
#include <unordered_map>

namespace coursegate::courses {

governing_rule rule_for(const lesson& target, const std::vector<access_rule>& rules)
{
    const auto set_on = [&](rule_scope scope, auto matches_id) {
        return std::find_if(rules.begin(), rules.end(),
            [&](const access_rule& r) { return r.scope == scope && matches_id(r.scope_id); });
    };
    auto found = set_on(rule_scope::lesson, [&](std::int64_t id) { return id == target.id; });
    if (found == rules.end())
        found = set_on(rule_scope::module, [&](std::int64_t id) { return id == target.module_id; });
    if (found == rules.end())
        found = set_on(rule_scope::course, [](std::int64_t) { return true; });

    governing_rule out;
    // on_pass for a course or module means "each when it is passed", which can't be meant for a lesson without tasks.
    // Set on the lesson itself, it applies.
    const bool set_on_lesson = found != rules.end() && found->scope == rule_scope::lesson;
    const bool by_default = found == rules.end() || (found->rule == rule_kind::on_pass &&
                                                        target.gradable_steps == 0 && !set_on_lesson);
    if (by_default) {
        out.rule = target.gradable_steps == 0 ? rule_kind::with_previous : rule_kind::on_pass;
        return out;
    }
    out.rule = found->rule;
    out.scope = found->scope;
    out.scope_id = found->scope_id;
    out.days = found->days;
    return out;
}

std::vector<unlock_conditions> unlock_conditions_of(const std::vector<lesson>& structure,
    const std::vector<access_rule>& rules, const std::vector<media_part>& media)
{
    std::vector<unlock_conditions> out;
    std::unordered_map<std::int64_t, std::size_t> positions;
    for (const auto& lesson : structure) {
        const auto rule = rule_for(lesson, rules);
        unlock_conditions conditions;
        conditions.lesson_id = lesson.id;
        conditions.is_removed = lesson.is_removed;
        conditions.has_tasks = lesson.gradable_steps > 0;
        conditions.rule = rule.rule;
        conditions.days = rule.days.value_or(0);
        conditions.pass_also_unlocks = !rule.scope;
        if (conditions.rule == rule_kind::with_previous && !conditions.has_tasks)
            conditions.begins_at = lesson.begins_at;
        conditions.not_before = lesson.not_before();
        positions.emplace(lesson.id, out.size());
        out.push_back(conditions);
    }
    for (const auto& part : media)
        if (const auto position = positions.find(part.lesson_id); position != positions.end()) {
            out[position->second].has_video = true;
            out[position->second].names_subscription |= part.subscription_code.has_value();
        }
    return out;
}

} // namespace coursegate::courses
