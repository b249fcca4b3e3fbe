// Builds the reminder that a show starts soon.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/events/notification_requested.hpp"

#include <string>

namespace coursegate::box_office {

struct reminder_recipient
{
    base::uuid user_id{};
    bool is_holder = false;
    bool is_unasked = false;   // admitted only as a student of the course
    bool has_entrance = false; // holds a ticket for the venue
};

// `step` is "day" or "hour". A ticket holder has opted in, so the one-hour reminder ignores quiet hours and sender
// limits. A course's student has not.
events::notification_requested reminder_notification(
    const show& show, const std::string& step, const reminder_recipient& who, base::time_point now);

} // namespace coursegate::box_office
