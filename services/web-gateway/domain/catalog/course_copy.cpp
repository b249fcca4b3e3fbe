#include "domain/catalog/course_copy.hpp"

#include "coursegate/site/time_input.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::web_gateway {

lesson_matches match_copied_lessons(std::vector<lesson> original, std::vector<lesson> copy)
{
    for (auto* lessons : {&original, &copy})
        std::erase_if(*lessons, [](const lesson& l) { return l.is_removed; });
    lesson_matches out;
    const auto match_by = [&](auto key) {
        for (const auto& l : original)
            if (std::ranges::count(original, key(l), key) == 1 && std::ranges::count(copy, key(l), key) == 1)
            {
                const auto found = std::ranges::find(copy, key(l), key);
                out.emplace(l.id, *found);
                copy.erase(found);
            }
        std::erase_if(original, [&](const lesson& l) { return out.contains(l.id); });
    };
    match_by([](const lesson& l) { return l.id; });
    match_by([](const lesson& l) {
        return std::pair<std::string_view, std::string_view>(l.module_title, l.title);
    });
    match_by([](const lesson& l) { return std::string_view(l.title); });
    return out;
}

std::vector<access_rule> copied_rules(const std::vector<access_rule>& rules,
    const std::vector<lesson>& original, const lesson_matches& matches, std::int64_t copy_id)
{
    std::vector<access_rule> out;
    const auto add = [&](access_rule rule, std::int64_t scope_id) {
        rule.scope_id = scope_id;
        if (std::ranges::none_of(
                out, [&](const access_rule& r) { return r.scope == rule.scope && r.scope_id == scope_id; }))
            out.push_back(std::move(rule));
    };
    for (const auto& rule : rules) {
        if (rule.scope == "course")
            add(rule, copy_id);
        for (const auto& l : original) {
            const auto copy = matches.find(l.id);
            if (copy == matches.end())
                continue;
            if (rule.scope == "lesson" && rule.scope_id == l.id)
                add(rule, copy->second.id);
            if (rule.scope == "module" && rule.scope_id == l.module_id &&
                l.module_title == copy->second.module_title)
                add(rule, copy->second.module_id);
        }
    }
    // A lesson whose module differs in the copy gets a rule of its own.
    for (const auto& l : original)
        if (const auto copy = matches.find(l.id); copy != matches.end()) {
            auto in_original = l;
            in_original.gradable_steps =
                copy->second.gradable_steps; // added or removed tasks are no reason for one
            const auto wanted = rule_for(in_original, rules);
            const auto inherited = rule_for(copy->second, out);
            if (wanted.rule != inherited.rule || wanted.days != inherited.days)
                add({"lesson", 0, wanted.rule, wanted.days}, copy->second.id);
        }
    return out;
}

course_calendar copied_dates(const course_calendar& dates, const std::vector<lesson>& original,
    const lesson_matches& matches, int shift_days)
{
    std::map<std::int64_t, std::int64_t> origins; // of the copy's modules; an equal title wins
    for (const bool needs_equal_title : {true, false})
        for (const auto& l : original)
            if (const auto copy = matches.find(l.id);
                copy != matches.end() && (!needs_equal_title || l.module_title == copy->second.module_title))
                origins.emplace(copy->second.module_id, l.module_id);
    course_calendar out;
    const auto add = [&](const unlock_date_entry* date, const char* scope, std::int64_t scope_id) {
        if (date != nullptr)
            out.push_back({scope, scope_id,
                site::add_calendar_days(date->not_before, shift_days, date->time_zone), date->time_zone});
    };
    for (const auto& [module_id, origin_id] : origins)
        add(find_unlock_date(dates, "module", origin_id), "module", module_id);
    for (const auto& l : original)
        if (const auto copy = matches.find(l.id); copy != matches.end()) {
            const auto* date = find_unlock_date(dates, "lesson", l.id);
            if (date == nullptr && origins.at(copy->second.module_id) != l.module_id)
                date = find_unlock_date(dates, "module", l.module_id);
            add(date, "lesson", copy->second.id);
        }
    return out;
}

} // namespace coursegate::web_gateway
