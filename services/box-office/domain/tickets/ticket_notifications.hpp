// Builds the notifications about tickets. The caller adds any QR codes.
//
// Codes sent by Telegram are stored in the outbox and the bot's ledger; the event log and the list of dead letters
// omit them.
#pragma once

#include "domain/shows/show.hpp"
#include "domain/tickets/ticket_delivery.hpp"

#include "coursegate/events/notification_requested.hpp"

#include <string>
#include <vector>

namespace coursegate::box_office {

// Tells the recipient that the tickets are ready. For new tickets it is also the only confirmation of their order.
events::notification_requested delivery_notification(
    const ticket_delivery& delivery, const show& show, const texts::localizer& tr);

// Confirms a transfer to the previous holder. `ticket` is the ticket before the transfer.
events::notification_requested transfer_completed_notification(const ticket& ticket);

// Asks a staff member to decide on a refund.
events::notification_requested refund_requested_notification(const ticket& ticket, const base::uuid& user_id);

// Tells the holder that these tickets to one show are no longer valid. An order that is paid again brings its tickets
// back, so each return needs its own `return_id`.
events::notification_requested tickets_returned_notification(
    const std::vector<ticket>& returned, const base::uuid& return_id, bool has_opted_in);

// Tells the holder that the seller has declined the refund.
events::notification_requested refund_declined_notification(const ticket& ticket);

} // namespace coursegate::box_office
