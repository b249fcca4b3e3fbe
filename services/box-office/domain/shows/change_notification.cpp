#include "domain/shows/change_notification.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <chrono>

namespace coursegate::box_office {
namespace {

using texts::msg;

// Each text states all current details, so a reader who misses one notification loses nothing.
std::string_view change_notification_text(const show& before, const show& after)
{
    if (after.is_cancelled())
        return msg("The event “{title}”, scheduled for {before}, has been cancelled. If you paid, you can "
                   "track the refund in your purchases.");
    if (before.starts_at != after.starts_at)
        return after.is_online
                   ? msg("“{title}” now starts {when} instead of {before}, online. Tickets stay valid.")
                   : msg("“{title}” now starts {when} instead of {before}. Venue: {venue}. Tickets stay valid.");
    if (after.is_live)
        return after.is_online
                   ? msg("“{title}” starts {when} and ends {over}. Watch the live stream on our site.")
                   : msg("“{title}” starts {when} and ends {over}. Venue: {venue}. It will also be streamed live.");
    return after.is_online
               ? msg("“{title}” starts {when} and ends {over}, online. The link is on the event page.")
               : msg("“{title}” starts {when} and ends {over}. Venue: {venue}.");
}

std::string_view change_notification_heading(const show& before, const show& after)
{
    if (after.is_cancelled())
        return msg("Cancelled: {title}");
    if (before.starts_at != after.starts_at || before.ends_at != after.ends_at)
        return msg("New time: {title}");
    if (!after.is_online && before.venue == after.venue)
        return after.is_live ? msg("Live stream added: {title}") : msg("Live stream removed: {title}");
    return before.is_online && after.is_online ? msg("New link: {title}") : msg("New venue: {title}");
}

} // namespace

bool requires_notification(const show& before, const show& after)
{
    return !before.is_draft() && (before.starts_at != after.starts_at || before.ends_at != after.ends_at ||
                                     before.is_online != after.is_online || before.venue != after.venue ||
                                     before.join_url != after.join_url || before.state != after.state ||
                                     before.is_live != after.is_live);
}

events::notification_requested show_change_notification(const show& before, const show& after,
    const base::uuid& recipient, bool has_opted_in, base::time_point now)
{
    events::notification_requested notification(events::sender::course_update(after.course_id, has_opted_in),
        recipient, "show/" + base::to_string(after.show_id) + "/" + std::to_string(after.sequence),
        change_notification_heading(before, after), change_notification_text(before, after),
        {{"title", after.title}});
    if (after.is_cancelled()) // telegram-bot exempts a key with this suffix from the sender's daily limit
        notification.deduplication_key += "/cancelled";
    if (!after.is_online)
        notification.values["venue"] = after.venue;
    notification.times = {{"when", after.starts_at}, {"before", before.starts_at}, {"over", after.ends_at}};
    notification.set_event_zone(after.time_zone, !after.is_online);
    // Only a course's online shows can be muted: somebody who missed the change of a venue event would travel in vain.
    const bool can_be_muted = !has_opted_in && after.is_for_course() && before.is_online;
    notification.topic = can_be_muted ? "events" : events::topics::account;
    if (after.is_live && after.is_online && !after.is_cancelled())
        notification.set_link(after.live_path(), msg("Go to live stream"));
    else
        notification.set_link(after.path(), msg("View event"));
    notification.course_id = after.course_id;
    const bool starts_soon = std::min(before.starts_at, after.starts_at) < now + std::chrono::hours(24);
    notification.urgent = has_opted_in && (starts_soon || after.is_cancelled());
    return notification;
}

} // namespace coursegate::box_office
