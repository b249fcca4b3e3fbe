// Builds the reminder that a show starts soon.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <string>

namespace coursegate::box_office {

// How long before the show a reminder is sent.
// Column: tickets.reminders.step.
BOOST_DEFINE_ENUM_CLASS(reminder_step, day, hour)

struct reminder_recipient
{
    base::uuid user_id{};
    bool is_holder = false;
    bool has_opted_in = false; // false: admitted only as a student, as staff or by a gift
    bool has_entrance = false; // holds a ticket for the venue
};

// A ticket holder's one-hour reminder is urgent, so it ignores quiet hours. The sender's limits apply only to a
// recipient who has not opted in.
events::notification_requested reminder_notification(
    const show& show, reminder_step step, const reminder_recipient& recipient, base::time_point now);

} // namespace coursegate::box_office
