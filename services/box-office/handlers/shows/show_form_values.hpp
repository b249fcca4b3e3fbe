// The raw values of the show form, and conversions between them and a stored show.
//
// The form rejects a time that daylight saving skips, and asks about one that occurs twice.
#pragma once

#include "storage/shows/show_editing.hpp"

#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/time_input.hpp"

#include <boost/describe/class.hpp>

#include <string>
#include <vector>

namespace coursegate::box_office {

// Its inputs are named "ticket_types[<row>].<member>".
struct ticket_type_form_values
{
    std::string ticket_type_id, title, amount, capacity, remove, admits_to, recording_days;
};
BOOST_DESCRIBE_STRUCT(
    ticket_type_form_values, (), (ticket_type_id, title, amount, capacity, remove, admits_to, recording_days))

struct show_form_values
{
    std::string version, course_id, title, description;
    std::string starts_at; // "2027-01-05T19:00", local time in time_zone
    std::string repeat;    // "first" or "second", if starts_at occurs twice due to a clock change
    std::string time_zone, minutes;
    std::string where; // "hall", "hall_and_stream", "stream", or "online" by a link to another site
    std::string venue, join_url, capacity, audience, currency, recording_days;
    std::string host{};
    std::vector<ticket_type_form_values> ticket_types{};
    std::string copy_of{};      // the show whose poster a duplicate gets
    std::string opens_studio{}; // not empty: the author came by "New webinar", and is about to stream

    site::time_input start() const
    {
        return {starts_at, time_zone, base::find_enum<site::time_occurrence>(repeat)};
    }
};
BOOST_DESCRIBE_STRUCT(show_form_values, (),
    (version, course_id, title, description, starts_at, repeat, time_zone, minutes, where, venue, join_url,
        capacity, audience, currency, recording_days, host, ticket_types, copy_of, opens_studio))

// An input that was not sent is empty.
show_form_values to_form_values(const site::multipart& form);
show_form_values to_form_values(const show& show, const std::vector<ticket_type>& ticket_types);

// Returns the input without the show's id, state and poster. `rows` receives the form row of each returned ticket type.
// Throws request_error naming the invalid field.
show_input parse_show_form(const show_form_values& form_values, std::vector<std::size_t>& rows);

inline constexpr site::image_field poster_field{"poster", {1280, 1280, 160 * 1024}};

} // namespace coursegate::box_office
