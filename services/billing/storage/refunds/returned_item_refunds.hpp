// Refunds of individual items of an order. One transaction counts the items, decides their refund, frees their seats
// and publishes entitlement_changed. A crash before COMMIT leaves nothing. After COMMIT `orders.returned` has reached
// the wanted number, so the same request changes nothing, and the payment worker sends the money.
//
// Each item gets its share of the remaining money, rounded down, and the last gets the rest. The seller handles bank
// transfers and parts of a bundle. A disputed order waits for the dispute.
#pragma once

#include "storage/orders/orders.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

// Marks `quantity` more items as returned, and refunds `percent` of their share of the money that the order has left.
// The last item closes the order. Throws `request_error` naming "unit_count" if the order is not paid, or has fewer
// items left.
void refund_items(db::transaction& tx, const site::actor& by, const base::uuid& order_id, int quantity,
    const std::string& reason, int percent = 100);
// The same, but also throws for a part of an order in Stars, whose money Telegram would not send.
void refund_items_as_staff(db::transaction& tx, const site::actor& by, const base::uuid& order_id,
    int quantity, const std::string& reason);

// The orders of which a slice's `v_returned_goods` names more items than billing has taken back.
std::vector<base::uuid> orders_with_due_returns(db::transaction& tx);
// Reconciles one such order with the slices. Does nothing if it already matches.
void refund_returned_items(db::transaction& tx, const base::uuid& order_id);

} // namespace coursegate::billing
