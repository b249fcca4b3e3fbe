// The rows of monitor.grant_timings that the trace collector has not received yet.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace coursegate::monitor {

struct unlock_trace
{
    base::uuid grant_id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    base::time_point latest_passed_at{}; // on Stepik, at the latest
    base::time_point seen_at{};
    // The call to Boomstream; nullopt: the student was already a buyer.
    std::optional<base::time_point> requested_at{};
    base::time_point confirmed_at{};
    std::optional<base::time_point> notified_at{}; // nullopt: not notified within a minute
};

std::vector<unlock_trace> list_unexported_traces(db::transaction& tx, int limit);
void mark_traces_exported(db::transaction& tx, const std::vector<unlock_trace>& all);

} // namespace coursegate::monitor
