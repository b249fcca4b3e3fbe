// Helpers shared by the ticket storage files: row mapping and the audit log.
#pragma once

#include "storage/tickets/tickets.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <string_view>

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(ticket, (),
    (ticket_id, number, show_id, show_number, show_title, course_id, starts_at, ends_at, ticket_type_id,
        kind_number, ticket_type_title, order_id, ordinal, buyer_id, holder_id, holder_name, issue, state,
        created_at, scanned_at, is_cancelled, has_pending_transfer, request, can_transfer, can_return,
        has_entrance, recording_days, watched_at, time_zone, may_watch))

// Writes the audit log. `action` is, for example, "ticket.transfer".
void audit_ticket(db::transaction& tx, const site::actor& by, std::string_view action, const ticket& ticket);

} // namespace coursegate::box_office
