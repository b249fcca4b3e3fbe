// What attendees read beside a show's start time and address.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/base/encoding.hpp"

#include <string>

namespace coursegate::box_office {

// Returns the start in the reader's time zone, if the show is streamed and its venue is in another zone. Else empty.
inline std::string format_stream_start(const texts::localizer& tr, const show& show)
{
    const auto in_reader_zone = tr.format_event_time(show.starts_at, {show.time_zone});
    return show.is_live && in_reader_zone != tr.format_event_time(show.starts_at, show.zone())
               ? in_reader_zone
               : std::string();
}

// A search for the address, which phones open in their map application.
inline std::string map_url(const show& show)
{
    return "https://www.google.com/maps/search/?api=1&query=" + base::percent_encode(show.venue);
}

} // namespace coursegate::box_office
