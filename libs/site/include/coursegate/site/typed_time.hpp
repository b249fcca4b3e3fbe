// A day and a time that an author types in a chosen time zone, also on the nights when the clocks change.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/texts/cities.hpp"
#include "coursegate/texts/voice.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::site {

struct typed_time
{
    std::string local;     // "2027-01-05T19:00", as <input type=datetime-local> writes it
    std::string time_zone; // IANA name
    std::string repeat;    // "first" or "second", where the clocks show `local` twice
};

typed_time typed_time_of(base::time_point t, const std::string& time_zone);

// Throws `refused` naming `field` if the text is no time, the zone is unknown, the clocks jump over the time, or they
// show it twice and `repeat` has not chosen.
base::time_point checked_typed_time(const typed_time& typed, const std::string& field);

// For a form: `zones.cities` and `zones.others` (value, label, is_chosen); `is_repeated`, and then `first` and `second`
// (zone, is_chosen).
nlohmann::json time_choices(const texts::voice& words, const typed_time& typed);

using texts::offset_of_zone;
using texts::zone_in_words;

} // namespace coursegate::site
