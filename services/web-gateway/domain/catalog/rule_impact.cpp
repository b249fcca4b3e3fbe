#include "domain/catalog/rule_impact.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::vector<std::int64_t> newly_unlocked_lessons(const courses::course& c,
    const std::vector<unlock_conditions>& before, const std::vector<unlock_conditions>& after,
    const student_status& who, base::time_point now)
{
    const auto is = evaluate_access(c, before, who, now);
    const auto would_be = evaluate_access(c, after, who, now);
    std::vector<std::int64_t> out;
    for (std::size_t i = 0; i < after.size(); ++i)
        if (would_be[i].open && !is[i].open)
            out.push_back(after[i].lesson_id);
    return out;
}

bool is_outside_course(const student_status& who)
{
    return !who.joined_at && who.entitlements.empty() &&
           std::none_of(who.lessons.begin(), who.lessons.end(),
               [](const lesson_status& l) { return l.is_held_permanently; });
}

std::vector<access_rule> replace_rule(std::vector<access_rule> rules, const std::string& scope,
    std::int64_t scope_id, const std::optional<access_rule>& rule)
{
    std::erase_if(rules, [&](const access_rule& r) { return r.scope == scope && r.scope_id == scope_id; });
    if (rule)
        rules.push_back(*rule);
    return rules;
}

std::vector<std::int64_t> lessons_unlocked_only_by(const courses::course& c,
    const std::vector<unlock_conditions>& before, const std::vector<unlock_conditions>& after,
    const student_status& who, const std::vector<video_source>& sources, base::time_point now)
{
    const auto is_held = [](const lesson_status& lesson) {
        return lesson.is_held_permanently || lesson.is_held_by_entitlement;
    };
    if (std::ranges::none_of(who.lessons, is_held))
        return {};
    // Leaving, a closure and the end of access would hide what the rules say, and each can be reversed.
    auto running = c;
    running.access_until.reset();
    auto newcomer = who;
    newcomer.has_left = false;
    newcomer.own_end.reset();
    newcomer.is_closed = false;
    for (auto& lesson : newcomer.lessons)
        lesson.is_held_permanently = lesson.is_held_by_entitlement = false;
    const auto is = evaluate_access(running, before, newcomer, now);
    const auto would_be = evaluate_access(running, after, newcomer, now);
    std::vector<bool> is_kept(after.size());
    for (const auto& source : sources) {
        const auto from = source.granted_in;
        const bool was_earned =
            after[from].is_removed && after[from].rule == rule_kind::on_pass && who.lessons[from].passed;
        if (source.predates_rule || was_earned || would_be[from].basis)
            is_kept[source.lesson] = true;
    }
    std::vector<std::int64_t> out;
    for (std::size_t i = 0; i < after.size(); ++i)
        if (is_held(who.lessons[i]) && is[i].basis && !would_be[i].basis && !is_kept[i])
            out.push_back(after[i].lesson_id);
    return out;
}

} // namespace coursegate::web_gateway
