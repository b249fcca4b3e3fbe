// The text and the right answers of a step. They are invented from the step's id, in the shapes that Stepik's editors
// send. Some steps are surveys, have an image, or are checked by a regular expression or a program.
#pragma once

#include "domain/stepik/course.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

// The members "text" and "source" of the step's block.
nlohmann::ordered_json generate_step_source(const step& step);

} // namespace coursegate::sandbox
