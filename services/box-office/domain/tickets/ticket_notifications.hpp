// Builds the notifications about tickets. The caller adds any QR codes.
#pragma once

#include "domain/tickets/ticket.hpp"

#include "coursegate/events/notice_wanted.hpp"

#include <string>
#include <vector>

namespace coursegate::box_office {

// Tells the holder that these tickets to one show are ready. `fact` is the deduplication key.
events::notice_wanted tickets_issued_notification(
    const std::vector<ticket>& made, const base::uuid& holder_id, std::string fact, bool is_gift);

// Confirms a transfer to its recipient. `t` is the ticket before the transfer.
events::notice_wanted transfer_received_notification(const ticket& t, const base::uuid& user_id);

// Confirms a transfer to the previous holder. `t` is the ticket before the transfer.
events::notice_wanted transfer_completed_notification(const ticket& t);

// Asks a staff member to decide on a refund.
events::notice_wanted refund_requested_notification(const ticket& t, const base::uuid& user_id);

// Tells the holder that these tickets to one show are no longer valid. An order that is paid again brings its tickets
// back, so each return needs its own `return_id`.
events::notice_wanted tickets_returned_notification(
    const std::vector<ticket>& returned, const base::uuid& return_id, bool has_asked);

// Tells the holder that the seller has declined the refund.
events::notice_wanted refund_declined_notification(const ticket& t);

} // namespace coursegate::box_office
