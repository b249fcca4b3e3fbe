#include "domain/shows/weekly_repeat.hpp"

#include "coursegate/base/clock.hpp"

#include <chrono>

namespace coursegate::box_office {

std::string next_weekly_start(const std::string& start, const std::string& now)
{
    // UTC has no clock changes, so it serves as a plain calendar.
    const auto on_calendar = [](const std::string& local) {
        return base::parse_iso8601(local + ":00Z").value();
    };
    auto next = on_calendar(start) + std::chrono::weeks(1);
    while (next <= on_calendar(now))
        next += std::chrono::weeks(1);
    return base::to_iso8601(next).substr(0, start.size());
}

} // namespace coursegate::box_office
