// Check-in by staff on the attendee list. It counts as an entrance without a link, so the rules of scans apply.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::box_office {

// The same hours as for scanner links. Never for a show without a venue.
bool is_check_in_open(db::transaction& tx, const show& show);

// The caller of these two has checked the permissions. Both write the audit log, and change nothing if they are
// repeated. They throw request_error: not_found for another show's ticket, or naming "ticket_id".
// `entrance_title` names the list in the check-in report.
void check_in_ticket(db::transaction& tx, const site::actor& by, const show& show,
    const base::uuid& ticket_id, const std::string& entrance_title);
// Takes back today's check-ins at all entrances.
void undo_check_in(db::transaction& tx, const site::actor& by, const show& show, const base::uuid& ticket_id);

} // namespace coursegate::box_office
