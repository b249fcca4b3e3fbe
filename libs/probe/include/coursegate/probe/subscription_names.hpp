// The names of the probe's subscriptions. A name is all that a later run knows about one, so it carries the course, the
// time, and a checksum that no subscription named by a person has.
#pragma once

#include "coursegate/base/clock.hpp"

#include <cstdint>
#include <string>

namespace coursegate::probe {

// "CG-test-247644-1798461234-A-3fa9c1"
std::string test_subscription_name(std::int64_t course_id, base::time_point now, char letter);

// True for a test_subscription_name() of this course. Another course of the same project may be in the middle of its
// own run, so its names count only after an hour.
bool may_delete(const std::string& name, std::int64_t course_id, base::time_point now);

} // namespace coursegate::probe
