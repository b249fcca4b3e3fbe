#include "domain/catalog/course_calendar.hpp"

#include "domain/errors.hpp"

#include "coursegate/site/time_input.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// The modules or lessons whose date the change sets or removes, in the order of the course.
std::vector<std::int64_t> ids_to_date(const std::vector<lesson>& structure, const calendar_change& change)
{
    const bool is_lesson = change.scope == rule_scope::lesson;
    std::vector<std::int64_t> out;
    for (const auto& l : structure)
        if (const auto id = is_lesson ? l.id : l.module_id; !l.is_removed && std::ranges::count(out, id) == 0)
            out.push_back(id);
    if (change.scope == rule_scope::course)
        return out;
    out.erase(out.begin(), std::ranges::find(out, change.scope_id));
    if (out.empty())
        throw request_error(error_kind::not_found,
            is_lesson ? slug::lesson_not_found : slug::module_not_found,
            "The course has no " + std::string(base::name_of(change.scope)) + " " +
                std::to_string(change.scope_id) + ".",
            "scope_id");
    if (!change.every_days)
        out.resize(1);
    return out;
}

void erase_date(course_calendar& dates, rule_scope scope, std::int64_t scope_id)
{
    std::erase_if(
        dates, [&](const unlock_date_entry& d) { return d.scope == scope && d.scope_id == scope_id; });
}

// Moves `first` to `target`, and shifts every other date by the same number of calendar days and the same change in the
// time of day.
course_calendar shift_dates(course_calendar dates, const unlock_date_entry& first, base::time_point target)
{
    const auto target_time = site::to_time_input(target, first.time_zone).local;
    const int days = site::calendar_days_until(
        first.not_before, first.time_zone, target_time.substr(0, target_time.find('T')), "not_before");
    const auto within_day = target - site::add_calendar_days(first.not_before, days, first.time_zone);
    for (auto& date : dates)
        date.not_before = site::add_calendar_days(date.not_before, days, date.time_zone) + within_day;
    return dates;
}

} // namespace

const unlock_date_entry* find_unlock_date(
    const course_calendar& dates, rule_scope scope, std::int64_t scope_id)
{
    const auto found = std::ranges::find_if(
        dates, [&](const unlock_date_entry& d) { return d.scope == scope && d.scope_id == scope_id; });
    return found == dates.end() ? nullptr : &*found;
}

std::optional<unlock_date_entry> first_module_date(
    const course_calendar& dates, const std::vector<lesson>& structure)
{
    for (const auto& date : dates_in_course(dates, structure))
        if (date.scope == rule_scope::module)
            return date;
    return std::nullopt;
}

course_calendar change_calendar(
    course_calendar dates, const std::vector<lesson>& structure, const calendar_change& change)
{
    if (change.every_days && (change.scope == rule_scope::lesson || !change.not_before))
        throw invalid("every_days", "Only the date of a module or of the course can be repeated.");
    if (!change.not_before && change.scope == rule_scope::course)
        return {};
    if (change.scope == rule_scope::course && !change.every_days)
        if (const auto first = first_module_date(dates, structure))
            return shift_dates(std::move(dates), *first, *change.not_before);
    const auto scope = change.scope == rule_scope::lesson ? rule_scope::lesson : rule_scope::module;
    int days = 0;
    for (const auto id : ids_to_date(structure, change)) {
        erase_date(dates, scope, id);
        if (change.not_before)
            dates.push_back({scope, id, site::add_calendar_days(*change.not_before, days, change.time_zone),
                change.time_zone});
        days += change.every_days.value_or(0);
    }
    return dates;
}

std::vector<lesson> with_unlock_dates(std::vector<lesson> structure, const course_calendar& dates)
{
    const auto date_of = [&](rule_scope scope, std::int64_t id) {
        const auto* found = find_unlock_date(dates, scope, id);
        return found == nullptr ? std::nullopt : std::optional(found->not_before);
    };
    for (auto& l : structure) {
        l.own_date = date_of(rule_scope::lesson, l.id);
        l.module_date = date_of(rule_scope::module, l.module_id);
    }
    return structure;
}

course_calendar dates_in_course(const course_calendar& dates, const std::vector<lesson>& structure)
{
    course_calendar out;
    const auto add = [&](rule_scope scope, std::int64_t id) {
        const auto* found = find_unlock_date(dates, scope, id);
        if (found != nullptr && find_unlock_date(out, scope, id) == nullptr)
            out.push_back(*found);
    };
    for (const auto& lesson : structure)
        if (!lesson.is_removed) {
            add(rule_scope::module, lesson.module_id);
            add(rule_scope::lesson, lesson.id);
        }
    return out;
}

} // namespace coursegate::web_gateway
