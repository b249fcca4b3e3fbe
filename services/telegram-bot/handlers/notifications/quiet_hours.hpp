// The hours, in a person's local time, in which they want no notifications.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

struct quiet_hours
{
    std::chrono::minutes from{}; // since midnight
    std::chrono::minutes to{};   // may lie on the next day
    std::string time_zone;       // IANA name; one that this machine does not know counts as UTC
};

// The end of the quiet hours if `now` lies in them; otherwise nullopt. The result is later than `now` even
// when the clocks change.
std::optional<base::time_point> quiet_until(const quiet_hours& hours, base::time_point now);

struct quiet_time
{
    base::time_point from{};
    base::time_point until{};
};
// The next quiet hours that begin after `now`, which must be outside quiet hours.
quiet_time next_quiet_time(const quiet_hours& hours, base::time_point now);

// The local time in that zone: "08:05".
std::string format_local_time(const std::string& time_zone, base::time_point now);

} // namespace coursegate::telegram_bot
