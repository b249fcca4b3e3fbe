// Days and hours in the reader's time zone; a day has 23 or 25 hours when the clocks change.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/site/pages.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

// The start of each of the last `count` days, today last, followed by the start of tomorrow.
std::vector<base::time_point> recent_day_starts(base::time_point now, int count, const reader& viewer);
// The start of each hour of today, followed by the start of tomorrow.
std::vector<base::time_point> hours_of_today(base::time_point now, const reader& viewer);

// "2026-11-26", as <input type=date> writes it.
std::string format_iso_date(base::time_point time, const reader& viewer);
// "14"
std::string format_hour(base::time_point time, const reader& viewer);
// "2026-11-26 14:03:05"
std::string format_date_time(base::time_point time, const reader& viewer);

struct time_range
{
    base::time_point from{};
    base::time_point to{}; // not included
};
// Returns nullopt if `date` is not a date.
std::optional<time_range> parse_day_range(std::string_view date, const reader& viewer);

// "8 ms", "1.4 s", "12 min", "3 h": short enough for a table cell.
std::string format_duration(base::duration duration, const pages& site_pages, const reader& viewer);

} // namespace coursegate::site
