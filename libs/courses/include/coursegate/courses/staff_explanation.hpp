// Explains a student's access to staff, who read about the student in the third person.
#pragma once

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/texts/localizer.hpp"

#include <string>

namespace coursegate::courses {

// The counterpart of the sentence of explain_access().
std::string explain_access_to_staff(const texts::localizer& tr, access_trail trail, stage current_stage);

// The stored reason of a change. One that Coursegate wrote is translated, and one that a person typed is not.
std::string describe_stored_reason(const texts::localizer& tr, const std::string& reason);

// "Locked by Olga: refund". A reason that Coursegate wrote stands alone, because `by` is a daemon then.
std::string describe_access_change(
    const texts::localizer& tr, bool is_unlocked, const std::string& by, const std::string& reason);

} // namespace coursegate::courses
