// Ticket returns and refund requests. The refund always goes to the buyer.
//
// A ticket is returned in one transaction with the event that wakes billing. A crash before COMMIT leaves a valid
// ticket. After COMMIT the ticket is in the view `v_returned_goods`, and billing refunds it once.
#pragma once

#include "domain/tickets/refund_terms.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/base/money.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::box_office {

refund_terms load_refund_terms(db::transaction& tx, const ticket& ticket);

// Gives the ticket back, or requests the seller's approval. `amount` (in minor currency units) and `is_request`
// (approval is needed) are the terms that the holder was shown. Idempotent. Throws
// request_error: not_found; conflict with the reason, or naming "amount" if the terms have changed.
ticket return_ticket(db::transaction& tx, const base::keyring& keys, const site::actor& by,
    const base::uuid& ticket_id, const base::uuid& holder_id, std::int64_t amount, bool is_request);

struct ticket_refund_request
{
    ticket requested_ticket;
    base::time_point requested_at{};
    base::money amount{};
};
// The requests that wait for the seller, the oldest first.
std::vector<ticket_refund_request> list_refund_requests(db::transaction& tx, const base::uuid& show_id);

// Refunds the ticket in full, or leaves it valid, and notifies the holder. The caller checks the permissions. Throws
// request_error (conflict) if no request of this show's ticket waits.
void decide_refund_request(db::transaction& tx, const base::keyring& keys, const site::actor& by,
    const base::uuid& show_id, const base::uuid& ticket_id, bool is_granted);

// Publishes `goods_returned`.
void publish_goods_returned(db::transaction& tx, std::int64_t course_id);
// Notifies the holder of these tickets, which belong to one holder and one show, that they are no longer valid.
void notify_tickets_returned(db::transaction& tx, const std::vector<ticket>& returned);

} // namespace coursegate::box_office
