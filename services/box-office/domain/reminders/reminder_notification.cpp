#include "domain/reminders/reminder_notification.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <chrono>

namespace coursegate::box_office {

using texts::msg;

events::notification_requested reminder_notification(
    const show& show, reminder_step step, const reminder_recipient& recipient, base::time_point now)
{
    const bool is_hour_reminder = step == reminder_step::hour;
    const bool is_stream_viewer = show.is_live && !recipient.has_entrance;
    events::notification_requested notification(
        events::sender::course_update(show.course_id, recipient.has_opted_in), recipient.user_id,
        "show_reminder/" + base::to_string(show.show_id) + "/" + base::to_iso8601(show.starts_at) + "/" +
            std::string(base::name_of(step)),
        is_hour_reminder ? msg("Starting soon: “{title}”") : msg("Reminder: “{title}”"),
        is_stream_viewer ? msg("The live stream starts {when}.")
        : show.is_online ? msg("The event starts {when}, online.")
                         : msg("The event starts {when}. Venue: {venue}"),
        {{"title", show.title}});
    if (!show.is_online && !is_stream_viewer)
        notification.values["venue"] = show.venue.empty() ? "—" : show.venue;
    notification.times = {{"when", show.starts_at}};
    notification.set_event_zone(show.time_zone, !show.is_online && !is_stream_viewer);
    notification.topic = "events";
    notification.course_id = show.course_id;
    notification.until = std::min<base::time_point>(show.starts_at, now + std::chrono::hours(1));
    if (is_stream_viewer)
        notification.set_link(show.live_path(), msg("Go to live stream"));
    else if (recipient.has_entrance)
        notification.set_link("/tickets", msg("My tickets"));
    else
        notification.set_link(show.path(), msg("View event"));
    notification.urgent = is_hour_reminder && recipient.is_holder;
    return notification;
}

} // namespace coursegate::box_office
