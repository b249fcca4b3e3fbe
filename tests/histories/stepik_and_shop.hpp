// The rows and events of stepik-sync and of a module that sells lessons, written as those daemons would.
#pragma once

#include "coursegate/events/envelope.hpp"
#include "gateway.hpp"

namespace coursegate::histories {

void write_course_structure(school_database& database, const model& school);

// Both do their part of a step that was possible in the state `before`, and return its events.
std::vector<events::envelope> perform_on_stepik(
    school_database& database, const step& next, const model& before);
std::vector<events::envelope> perform_in_shop(
    school_database& database, const gateway& site, const step& next, const model& before);

} // namespace coursegate::histories
