#include "domain/catalog/course_copy.hpp"

#include "coursegate/site/time_input.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::web_gateway {
namespace {

// The original's modules, by the ID of the copy's.
using module_origins = std::map<std::int64_t, std::int64_t>;

// A module matches the one from which its lessons come, and an equal title wins. If all its lessons are renamed, it
// matches a remaining module by its title, else by its position.
module_origins match_copied_modules(
    const std::vector<lesson>& original, const std::vector<lesson>& copy, const lesson_matches& matches)
{
    module_origins out;
    for (const bool needs_equal_title : {true, false})
        for (const auto& old : original)
            if (const auto match = matches.find(old.id);
                match != matches.end() &&
                (!needs_equal_title || old.module_title == match->second.module_title))
                out.emplace(match->second.module_id, old.module_id);
    const auto match_by = [&](auto key) {
        for (const auto& copied : copy)
            for (const auto& old : original)
                if (!copied.is_removed && !old.is_removed && copied.*key == old.*key &&
                    std::ranges::count(out, old.module_id, &module_origins::value_type::second) == 0)
                    out.emplace(copied.module_id, old.module_id);
    };
    match_by(&lesson::module_title);
    match_by(&lesson::module_position);
    return out;
}

bool is_matched(const lesson_matches& matches, const lesson& copied)
{
    return std::ranges::any_of(matches, [&](const auto& match) { return match.second.id == copied.id; });
}

// Adds each renamed lesson that has kept its place in its module. Such a match is too uncertain to copy a video, but
// good enough to copy an unlock date.
lesson_matches with_renamed_lessons(lesson_matches matches, const std::vector<lesson>& original,
    const std::vector<lesson>& copy, const module_origins& origins)
{
    for (const auto& copied : copy)
        if (!copied.is_removed && origins.contains(copied.module_id) && !is_matched(matches, copied))
            for (const auto& old : original)
                if (!old.is_removed && old.module_id == origins.at(copied.module_id) &&
                    old.position == copied.position)
                    matches.emplace(old.id, copied);
    return matches;
}

} // namespace

lesson_matches match_copied_lessons(std::vector<lesson> original, std::vector<lesson> copy)
{
    for (auto* lessons : {&original, &copy})
        std::erase_if(*lessons, [](const lesson& lesson) { return lesson.is_removed; });
    lesson_matches out;
    const auto match_by = [&](auto key) {
        for (const auto& lesson : original)
            if (std::ranges::count(original, key(lesson), key) == 1 &&
                std::ranges::count(copy, key(lesson), key) == 1)
            {
                const auto found = std::ranges::find(copy, key(lesson), key);
                out.emplace(lesson.id, *found);
                copy.erase(found);
            }
        std::erase_if(original, [&](const lesson& lesson) { return out.contains(lesson.id); });
    };
    match_by([](const lesson& lesson) { return lesson.id; });
    match_by([](const lesson& lesson) {
        return std::pair<std::string_view, std::string_view>(lesson.module_title, lesson.title);
    });
    match_by([](const lesson& lesson) { return std::string_view(lesson.title); });
    return out;
}

std::vector<access_rule> copied_rules(const std::vector<access_rule>& rules,
    const std::vector<lesson>& original, const std::vector<lesson>& copy, const lesson_matches& matches,
    std::int64_t copy_id)
{
    std::vector<access_rule> out;
    const auto add = [&](access_rule rule, std::int64_t scope_id) {
        rule.scope_id = scope_id;
        if (std::ranges::none_of(
                out, [&](const access_rule& r) { return r.scope == rule.scope && r.scope_id == scope_id; }))
            out.push_back(std::move(rule));
    };
    const auto origins = match_copied_modules(original, copy, matches);
    for (const auto& rule : rules) {
        if (rule.scope == rule_scope::course)
            add(rule, copy_id);
        if (rule.scope == rule_scope::lesson && matches.contains(rule.scope_id))
            add(rule, matches.at(rule.scope_id).id);
        for (const auto& [module_id, origin_id] : origins)
            if (rule.scope == rule_scope::module && rule.scope_id == origin_id)
                add(rule, module_id);
    }
    // A lesson whose module differs in the copy gets a rule of its own.
    for (const auto& l : original)
        if (const auto match = matches.find(l.id); match != matches.end()) {
            auto in_original = l;
            // Compare with the copy's number of tasks, so that added or removed tasks alone do not create a rule.
            in_original.gradable_steps = match->second.gradable_steps;
            const auto wanted = rule_for(in_original, rules);
            const auto inherited = rule_for(match->second, out);
            if (wanted.rule != inherited.rule || wanted.days != inherited.days)
                add({rule_scope::lesson, 0, wanted.rule, wanted.days}, match->second.id);
        }
    return out;
}

course_calendar copied_dates(const course_calendar& dates, const std::vector<lesson>& original,
    const std::vector<lesson>& copy, const lesson_matches& matches, int shift_days)
{
    const auto origins = match_copied_modules(original, copy, matches);
    course_calendar out;
    const auto add = [&](const unlock_date_entry* date, rule_scope scope, std::int64_t scope_id) {
        if (date != nullptr)
            out.push_back({scope, scope_id,
                site::add_calendar_days(date->not_before, shift_days, date->time_zone), date->time_zone});
    };
    const unlock_date_entry* module_date = nullptr; // a new module keeps that of the module before it
    for (const auto& copied : copy) {
        if (copied.is_removed || find_unlock_date(out, rule_scope::module, copied.module_id) != nullptr)
            continue;
        if (origins.contains(copied.module_id))
            module_date = find_unlock_date(dates, rule_scope::module, origins.at(copied.module_id));
        add(module_date, rule_scope::module, copied.module_id);
    }
    const auto counterparts = with_renamed_lessons(matches, original, copy, origins);
    for (const auto& old : original)
        if (const auto match = counterparts.find(old.id); match != counterparts.end()) {
            const auto* date = find_unlock_date(dates, rule_scope::lesson, old.id);
            if (date == nullptr && origins.at(match->second.module_id) != old.module_id)
                date = find_unlock_date(dates, rule_scope::module, old.module_id);
            add(date, rule_scope::lesson, match->second.id);
        }
    return out;
}

} // namespace coursegate::web_gateway
