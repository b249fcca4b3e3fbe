// billing.refund_requests: a buyer requests a refund, once per order, and the seller approves or declines.
//
// Each change is one transaction with its notification and its refund. A crash before COMMIT leaves nothing; after
// COMMIT a resent form finds the request already made or decided, and changes nothing.
#pragma once

#include "storage/orders/orders.hpp"

#include "coursegate/base/enums.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// Column: billing.refund_requests.state.
BOOST_DEFINE_ENUM_CLASS(refund_request_state, requested, granted, declined)

// Whether the product is a ticket to an event that its seller has cancelled.
bool is_event_cancelled(db::transaction& tx, const base::uuid& product_id);

// The status of an order's refund request.
struct refund_request_status
{
    std::optional<refund_request_state> state{}; // nothing: no refund has been requested
    std::string reason;
    std::string answer; // why the seller declined
    bool can_request = false;
    bool is_pending = false; // awaiting the seller's decision
    money left;              // paid, and neither refunded nor disputed
    // By the refund schedule that held when the order was placed, on the day of asking; nothing: there is no refund
    // schedule.
    std::optional<money> due{};
    bool is_used = false;                    // the order holds only goods, and the buyer has used them
    std::vector<std::string> consequences{}; // what a refund does to its goods, as catalogue texts
};
refund_request_status load_refund_request(db::transaction& tx, const order& order);

// Notifies the seller's staff. Throws `request_error` naming "reason", also if the order is unpaid or used up.
void request_refund(db::transaction& tx, const base::uuid& order_id, const std::string& reason);
// The same without any check, for a locked order that has no request yet.
void add_refund_request(db::transaction& tx, const order& order, const std::string& reason);

// Refunds `amount` and revokes access. `reason` is internal: the buyer's own text stays out of the refund and the
// audit log, which outlive the account. Throws as issue_refund().
void approve_refund(db::transaction& tx, const site::actor& by, const base::uuid& order_id,
    const money& amount, const std::string& reason);
// Notifies the buyer. Throws `request_error` naming "answer".
void decline_refund(
    db::transaction& tx, const site::actor& by, const base::uuid& order_id, const std::string& answer);

struct pending_refund_request
{
    base::uuid order_id{};
    std::int64_t number = 0;
    std::string reason;
};
// The oldest first.
std::vector<pending_refund_request> pending_refund_requests(db::transaction& tx, const base::uuid& seller_id);

// For a deleted buyer: erases the texts of the requests for these orders.
void anonymize_refund_requests(db::transaction& tx, const std::vector<base::uuid>& orders);

} // namespace coursegate::billing
