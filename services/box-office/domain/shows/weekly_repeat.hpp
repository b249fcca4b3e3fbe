// When the copy of a show starts.
#pragma once

#include <string>

namespace coursegate::box_office {

// The first time after `now` that is one or more whole weeks after `start`. All three are local times of one zone,
// such as "2027-01-05T19:00", so the time of day survives a clock change.
std::string next_weekly_start(const std::string& start, const std::string& now);

} // namespace coursegate::box_office
