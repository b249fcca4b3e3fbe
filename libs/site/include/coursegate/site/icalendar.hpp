// Writes events as an iCalendar file (RFC 5545), for a download or for a URL that calendar apps follow.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/http/server.hpp"

#include <string>
#include <vector>

namespace coursegate::site {

// All texts are UTF-8, and may contain any character.
struct calendar_event
{
    std::string uid; // the same in each version of the file, so that a calendar app updates the event
    base::time_point starts_at{}; // written in UTC, which is right in every zone and at a change of clocks
    base::time_point ends_at{};
    int sequence = 0; // a calendar app replaces its copy of the event when this has grown
    bool is_cancelled = false;
    std::string summary;
    std::string description;
    std::string location; // empty: none
    std::string url;      // absolute; empty: none
};

// `name` is the calendar's title. Leave it empty in a file whose events join the reader's own calendar: with a
// title some apps make a new one. `now` is the time of this version.
http::response icalendar_response(
    const std::string& name, const std::vector<calendar_event>& events, base::time_point now);

// Google Calendar's form for a new event, filled in.
std::string google_calendar_url(const calendar_event& event);

} // namespace coursegate::site
