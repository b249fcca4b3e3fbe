// What the home page begins with, and its one primary action.
#pragma once

#include "coursegate/courses/dashboard_view.hpp"

namespace coursegate::courses {

// Selects the course that the student chose in the switcher, or else the first.
void select_course(dashboard_view& home, std::optional<std::int64_t> course_id);

// Fills `now`, `later` and the courses' recordings, after select_course(). The primary action is what is urgent, else
// the lesson to continue, else whatever waits, else another button of the selected course.
void arrange_home(const texts::localizer& tr, std::vector<library_item> items, dashboard_view& home);

} // namespace coursegate::courses
