// Loads shows and their ticket types, and checks staff permissions.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/texts/localizer.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(show, (),
    (show_id, number, course_id, title, description, starts_at, ends_at, time_zone, is_online, venue,
        join_url, capacity, audience, state, sequence, version, updated_at, poster_id, is_live,
        recording_days, host))
BOOST_DESCRIBE_STRUCT(ticket_type, (),
    (ticket_type_id, number, title, currency, amount, capacity, is_enabled, admits_to, recording_days))

// In any state, without a permission check.
std::optional<show> find_show(db::transaction& tx, const base::uuid& show_id);
// The join link is as good as a ticket, so staff who may only read the show, such as support, do not get it.
show redact_for_staff(show show, const site::visitor& viewer);

// The show for a staff page, checked against the permission that the route needs. Throws request_error (not_found) if
// there is no such show or `viewer` may not see its course.
show load_viewable_show(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id);
// The same for a change; also throws request_error (forbidden) if `viewer` may only view it. Locks the show against
// other changes, but not against new tickets and entrances.
show lock_editable_show(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id);

// By number, including the ticket types that are no longer sold, and without the hidden pass.
std::vector<ticket_type> list_ticket_types(db::transaction& tx, const base::uuid& show_id);

// The titles of the Telegram channels and groups that come with the show, with commas; empty if there are none.
std::string load_channel_titles(db::transaction& tx, const base::uuid& show_id);

// Who is responsible for the show: its seller, or else the school. Empty if neither has a name.
std::string load_organizer(db::transaction& tx, const base::uuid& show_id);

} // namespace coursegate::box_office
