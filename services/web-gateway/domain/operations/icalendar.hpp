// Writes events of whole days as an iCalendar file (RFC 5545).
#pragma once

#include "coursegate/base/clock.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

// All texts are UTF-8, and may contain any character.
struct day_event
{
    std::string uid; // the same in each version of the file, so that a calendar app updates the event
    std::string day; // "2027-01-31"
    std::string summary;
    std::string description;
    std::string url; // absolute; empty: none
};

// `name` is the calendar's title; `now` is the time of this version.
std::string icalendar_of(const std::string& name, const std::vector<day_event>& events, base::time_point now);

} // namespace coursegate::web_gateway
