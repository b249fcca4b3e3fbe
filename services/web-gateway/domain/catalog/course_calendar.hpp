// A course's calendar: the dates before which its modules and lessons do not unlock.
#pragma once

#include "domain/course.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr int max_days_between_modules = 365;

struct unlock_date_entry
{
    rule_scope scope = rule_scope::module; // never the course
    std::int64_t scope_id = 0;
    base::time_point not_before{};
    std::string time_zone; // in which the author entered it

    bool operator==(const unlock_date_entry&) const = default;
};

using course_calendar = std::vector<unlock_date_entry>;

struct calendar_change
{
    rule_scope scope{};
    std::int64_t scope_id = 0;
    // Empty: removes the scope's date, or all dates of the course.
    std::optional<base::time_point> not_before{};
    std::optional<int> every_days{}; // each later module follows the previous one by so many days
    std::string time_zone{};
};

const unlock_date_entry* find_unlock_date(
    const course_calendar& dates, rule_scope scope, std::int64_t scope_id);

// The date of the first module that has one.
std::optional<unlock_date_entry> first_module_date(
    const course_calendar& dates, const std::vector<lesson>& structure);

// Applies the change. For the scope `course` it sets the date of every module, beginning with the first, and lessons
// keep their own dates. The exception is a course that already has module dates, changed without `every_days`: all
// dates then shift together, so that first_module_date() becomes the given date. Throws `request_error`:
// module_not_found or lesson_not_found (scope_id), invalid_value (every_days).
course_calendar change_calendar(
    course_calendar dates, const std::vector<lesson>& structure, const calendar_change& change);

// The lessons as load_course_lessons() would return them with these dates.
std::vector<lesson> with_unlock_dates(std::vector<lesson> structure, const course_calendar& dates);

// The dates of the modules and lessons that are still in the course, in its order.
course_calendar dates_in_course(const course_calendar& dates, const std::vector<lesson>& structure);

} // namespace coursegate::web_gateway
