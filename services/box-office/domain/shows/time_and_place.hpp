// What attendees read beside a show's start time and address.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/base/encoding.hpp"

#include <string>

namespace coursegate::box_office {

// The start for those who watch a venue's stream from another zone; otherwise empty.
inline std::string format_stream_start(const texts::localizer& tr, const show& s)
{
    const auto own = tr.format_event_time(s.starts_at, {s.time_zone});
    return s.is_live && own != tr.format_event_time(s.starts_at, s.zone()) ? own : std::string();
}

// A search for the address, which phones open in their map application.
inline std::string map_url(const show& s)
{
    return "https://www.google.com/maps/search/?api=1&query=" + base::percent_encode(s.venue);
}

} // namespace coursegate::box_office
