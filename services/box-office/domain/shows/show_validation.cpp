#include "domain/shows/show_validation.hpp"

#include "domain/required_text.hpp"
#include "domain/shows/change_notification.hpp"
#include "domain/shows/show_errors.hpp"
#include "domain/shows/show_input.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <chrono>

namespace coursegate::box_office {
namespace {

using texts::msg;

constexpr int max_notified_changes = 20; // tests/lint/storage-bounds.tsv

} // namespace

void require_stage_if_live(const show& show, bool is_stage_enabled)
{
    if (show.is_live && !is_stage_enabled)
        throw site::validation_error(
            "is_live", msg("Live streams are not enabled on this site. Contact the site administrator."));
}

void normalize_show(show& show, bool is_stage_enabled, base::time_point now)
{
    show.title = validate_required_text(show.title, "title", 100);
    show.description = site::validate_markdown(show.description, "description", 4000);
    show.host = site::validate_form_line(show.host, "host", 100);
    show.venue = show.is_online ? std::string() : validate_required_text(show.venue, "venue", 200);
    show.join_url = show.is_online && !show.is_live ? site::validate_form_line(show.join_url, "join_url", 500)
                                                    : std::string();
    if (!show.join_url.empty() && !site::is_web_url(show.join_url))
        throw site::validation_error("join_url", msg("Enter the full link, starting with https://."));
    require_stage_if_live(show, is_stage_enabled);
    if (!site::is_time_zone(show.time_zone))
        throw site::invalid("time_zone", "Must be an IANA time zone, such as Europe/Moscow.");
    site::validate_choice_among(base::api_name_of(show.state), "state", editable_show_states);
    // The form has whole minutes. Seconds would make its next save a change of time.
    show.starts_at = std::chrono::floor<std::chrono::minutes>(show.starts_at);
    show.ends_at = std::chrono::floor<std::chrono::minutes>(show.ends_at);
    if (show.ends_at <= show.starts_at || show.ends_at - show.starts_at > std::chrono::days(14))
        throw site::invalid("ends_at", "The duration must be between 1 minute and 14 days.");
    if (show.starts_at > now + std::chrono::days(5 * 365))
        throw site::validation_error(
            "starts_at", msg("This date is more than five years away. Check the year."));
}

void validate_show_update(const show& before, const show& after)
{
    if (before.is_cancelled())
        throw show_cancelled_error();
    if (after.course_id != before.course_id)
        throw site::invalid("course_id", "An event cannot be moved to another course.");
    if (!before.is_draft() && after.is_draft())
        throw site::invalid("state", "A published event can be cancelled, but not reverted to a draft.");
    if (!before.is_draft() && after.audience != before.audience)
        throw site::invalid("audience", "The audience of a published event cannot be changed.");
    if (requires_notification(before, after) && before.sequence >= max_notified_changes)
        throw site::limit_reached("starts_at",
            {std::string(msg(
                 "The time or venue has already changed 20 times. Cancel this event and create a new one.")),
                {}});
}

} // namespace coursegate::box_office
