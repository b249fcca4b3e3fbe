// Exports what the Health page shows, so that an installation without modules can be monitored, too.
#pragma once

#include "coursegate/faults/faults.hpp"
#include "coursegate/faults/readiness.hpp"

namespace coursegate::web_gateway {

// The metrics have no course label, so a deleted course leaves no stale series behind.
void update_health_metrics(
    const std::vector<faults::fault>& problems, const std::vector<faults::course_readiness>& courses);

} // namespace coursegate::web_gateway
