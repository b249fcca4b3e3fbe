// Time zones as people name them: by a city and the distance from UTC.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/texts/localizer.hpp"

#include <span>
#include <string>
#include <string_view>

namespace coursegate::texts {

struct city
{
    std::string_view time_zone;
    std::string_view name; // a translatable text
};
// Where most students live, from west to east.
std::span<const city> cities();

// Minutes ahead of UTC at `moment`. An unknown zone is UTC.
int offset_of_zone(const std::string& time_zone, base::time_point moment);

// "Moscow, UTC+3": the zone's city in the reader's language where we know it, and its offset at `moment`.
std::string format_time_zone(const localizer& tr, const std::string& time_zone, base::time_point moment);

} // namespace coursegate::texts
