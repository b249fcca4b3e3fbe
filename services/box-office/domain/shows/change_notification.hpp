// Decides which changes of a show are announced to its attendees, and in which words.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/events/notification_requested.hpp"

namespace coursegate::box_office {

// Attendees are notified of a new time, venue or link, and of a cancellation.
bool requires_notification(const show& before, const show& after);

// Builds the notification for one person. Only a person who has opted in gets it urgently and without sender limits.
events::notification_requested show_change_notification(const show& before, const show& after,
    const base::uuid& recipient, bool has_opted_in, base::time_point now);

} // namespace coursegate::box_office
