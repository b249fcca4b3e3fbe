// Metrics of grants that became confirmed. Gathered inside a transaction, whose body may run twice, and
// counted after its commit.
#pragma once

#include "domain/grant_enums.hpp"

#include <chrono>
#include <optional>
#include <vector>

namespace coursegate::boomstream_grant {

struct confirmation
{
    call_priority priority = call_priority::fresh;
    std::optional<std::chrono::microseconds> latency; // since the pass was seen
};

void record_confirmation_metrics(const std::vector<confirmation>& confirmed);

} // namespace coursegate::boomstream_grant
