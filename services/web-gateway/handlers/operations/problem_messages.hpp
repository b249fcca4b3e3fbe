// Problem messages for Health, Today and the API.
#pragma once

#include "storage/operations/problems.hpp"

#include <string>

namespace coursegate::web_gateway {

// Names the student where the problem is one student's.
std::string problem_summary(const texts::localizer& localizer, const staff_problem& problem);
// The student's page, or the page that the kind declares.
std::string problem_page_path(const staff_problem& problem);

} // namespace coursegate::web_gateway
