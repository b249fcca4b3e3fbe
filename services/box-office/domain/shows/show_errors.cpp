#include "domain/shows/show_errors.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {
namespace {

using texts::msg;

site::request_error show_conflict_error(
    std::string_view slug, std::string_view text, site::error_kind kind = site::error_kind::conflict)
{
    site::request_error out(kind, slug, std::string(text));
    out.set_user_message({std::string(text), {}});
    return out;
}

} // namespace

site::request_error show_limit_error()
{
    return site::limit_reached(
        "course_id", {std::string(msg("This course has reached the limit of 1,000 events.")), {}});
}

site::request_error show_outdated_error()
{
    return show_conflict_error(site::slug::outdated,
        msg("Someone else updated this event while you were editing, so your changes were not saved. "
            "Save again to overwrite their version."),
        site::error_kind::outdated);
}

site::request_error show_cancelled_error()
{
    return show_conflict_error(
        "show_cancelled", msg("This event has been cancelled. Create a new event instead."));
}

site::request_error show_in_past_error()
{
    return site::validation_error("starts_at", msg("This time is in the past."));
}

site::request_error sold_by_former_author_error()
{
    return show_conflict_error("sold_by_former_author",
        msg("The tickets of this event were sold by the former author of the course. Only an administrator can change the event or refund them."));
}

site::request_error draft_not_cancellable_error()
{
    return show_conflict_error("show_not_announced", msg("A draft cannot be cancelled. Delete it instead."));
}

site::request_error published_show_not_deletable_error()
{
    return show_conflict_error("show_announced", msg("A published event can be cancelled, but not deleted."));
}

} // namespace coursegate::box_office
