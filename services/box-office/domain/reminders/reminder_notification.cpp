#include "domain/reminders/reminder_notification.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <chrono>

namespace coursegate::box_office {

using texts::say;

events::notification_requested reminder_notification(
    const show& s, const std::string& step, const reminder_recipient& who, base::time_point now)
{
    const bool is_hour = step == "hour";
    const bool watches = s.is_live && !who.has_entrance;
    events::notification_requested notification(events::sender::course_update(s.course_id, !who.is_unasked),
        who.user_id,
        "show_reminder/" + base::to_string(s.show_id) + "/" + base::to_iso8601(s.starts_at) + "/" + step,
        is_hour ? say("Starting soon: “{title}”") : say("Reminder: “{title}”"),
        watches       ? say("The live stream starts {when}.")
        : s.is_online ? say("The event starts {when}, online.")
                      : say("The event starts {when}. Venue: {venue}"),
        {{"title", s.title}});
    if (!s.is_online && !watches)
        notification.values["venue"] = s.venue.empty() ? "—" : s.venue;
    notification.times = {{"when", s.starts_at}};
    notification.set_event_zone(s.time_zone, !s.is_online && !watches);
    notification.topic = "events";
    notification.course_id = s.course_id;
    notification.until = std::min<base::time_point>(s.starts_at, now + std::chrono::hours(1));
    if (watches)
        notification.set_link(s.live_path(), say("Go to live stream"));
    else if (who.has_entrance)
        notification.set_link("/tickets", say("My tickets"));
    else
        notification.set_link(s.path(), say("View event"));
    notification.urgent = is_hour && who.is_holder;
    return notification;
}

} // namespace coursegate::box_office
