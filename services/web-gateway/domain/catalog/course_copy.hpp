// Which lessons and rules of a course's copy correspond to those of the original.
#pragma once

#include "domain/catalog/course_calendar.hpp"
#include "domain/course.hpp"

#include <map>
#include <vector>

namespace coursegate::web_gateway {

using lesson_matches = std::map<std::int64_t, lesson>; // the copy's lessons, by the ID of the original

// Stepik's copy either shares a lesson or gives it a new ID. A lesson matches by its ID, else by its title and its
// module's, else by its title alone. An ambiguous title matches nothing, because a guess would unlock a wrong video.
lesson_matches match_copied_lessons(std::vector<lesson> original, std::vector<lesson> copy);

// Rules under which each matched lesson unlocks as its original does. A renamed module keeps its rule, too.
std::vector<access_rule> copied_rules(const std::vector<access_rule>& rules,
    const std::vector<lesson>& original, const std::vector<lesson>& copy, const lesson_matches& matches,
    std::int64_t copy_id);

// The dates of the copy, `shift_days` calendar days after those of the original. Renamed modules and lessons keep their
// dates, and a new module gets the date of the one before it, because a video that unlocks too early stays unlocked.
course_calendar copied_dates(const course_calendar& dates, const std::vector<lesson>& original,
    const std::vector<lesson>& copy, const lesson_matches& matches, int shift_days);

} // namespace coursegate::web_gateway
