// A day and a time that an author types in a chosen time zone, also on the nights when the clocks change.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/texts/localizer.hpp"
#include "coursegate/texts/time_zone_names.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace coursegate::site {

BOOST_DEFINE_ENUM_CLASS(time_occurrence, first, second)

struct time_input
{
    std::string local;                       // "2027-01-05T19:00", as <input type=datetime-local> writes it
    std::string time_zone;                   // IANA name
    std::optional<time_occurrence> repeat{}; // where the clocks show `local` twice

    // As a form sends it.
    std::string repeat_text() const { return std::string(repeat ? base::name_of(*repeat) : ""); }
};

time_input to_time_input(base::time_point time, const std::string& time_zone);

// Throws `request_error` naming `field` if the text is no time, the zone is unknown, the clocks jump over the time, or
// they show it twice and `repeat` has not chosen.
base::time_point validate_time_input(const time_input& entered_time, const std::string& field);

// The same time of day, `days` later in the calendar of the zone. A time that the clocks jump over becomes the moment
// of the jump, and a time that they show twice becomes the first.
base::time_point add_calendar_days(base::time_point time, int days, const std::string& time_zone);

// The days from the day of `time` in the zone to `day` ("2027-09-06"). Throws `request_error` naming `field`.
int calendar_days_until(
    base::time_point time, const std::string& time_zone, const std::string& day, const std::string& field);

// For a form: `zones.cities` and `zones.others` (value, label, is_chosen); `is_repeated`, and then `first` and
// `second` (zone, is_chosen).
nlohmann::json time_choices(const texts::localizer& tr, const time_input& entered_time);

using texts::format_time_zone;
using texts::offset_of_zone;

} // namespace coursegate::site
