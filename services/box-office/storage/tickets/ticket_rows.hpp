// Helpers shared by the ticket storage files: row mapping and the audit log.
#pragma once

#include "storage/tickets/tickets.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <string_view>

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(ticket, (),
    (ticket_id, number, show_id, show_number, show_title, course_id, starts_at, ends_at, kind_id, kind_number,
        kind_title, order_id, nth, buyer_id, holder_id, holder_name, issue, state, created_at, scanned_at,
        is_cancelled, is_offered, request, may_hand_over, may_give_back, has_door, recording_days, watched_at,
        time_zone, may_watch))

// Writes the audit log. `what` is "ticket.hand_over".
void audit_ticket(db::transaction& tx, const site::actor& by, std::string_view what, const ticket& t);

} // namespace coursegate::box_office
