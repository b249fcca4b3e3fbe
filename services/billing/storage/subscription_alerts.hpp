// What a seller is told about subscriptions. Each notification is part of the caller's transaction.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Notices bans, manual locks and closures that have begun or ended, which no event tells billing of. The affected
// subscriptions become due, and the seller is offered a refund once. Unpaid orders for a closed course expire.
void track_blocked_subscribers(db::transaction& tx);
bool is_refund_offered(db::transaction& tx, const base::uuid& order_id);

// Call when a charge has failed. If the provider did not know the card, tells the shop's owners, at most once a day.
void notify_staff_of_unknown_card(db::transaction& tx, const base::uuid& subscription_id);

} // namespace coursegate::billing
