// Boomstream's clock: local time of Europe/Moscow, UTC+3 all year since 2014.
#pragma once

#include "coursegate/base/clock.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::sandbox {

// "2025-12-31 19:00:10"; "0000-00-00 00:00:00" for no time at all.
std::string format_moscow_time(std::optional<base::time_point> moment);

// Parses "YYYY-MM-DD HH:MM:SS", or a date alone, which gets `time_of_day`. The outer nullopt means a
// malformed text. The inner nullopt means an empty or all-zero text, which stands for "no end".
std::optional<std::optional<base::time_point>> parse_moscow_time(
    std::string_view text, std::string_view time_of_day);

} // namespace coursegate::sandbox
