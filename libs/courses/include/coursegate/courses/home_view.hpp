// What the home page begins with, and its one primary action.
#pragma once

#include "coursegate/courses/dashboard_view.hpp"

namespace coursegate::courses {

// Fills `now` and the courses' recordings. The primary action is the first row of `now`: what is urgent, else the
// lesson to continue, else whatever waits. Without such rows it is a button of the first course that has one.
void arrange_home(const texts::localizer& tr, std::vector<library_item> items, dashboard_view& home);

} // namespace coursegate::courses
