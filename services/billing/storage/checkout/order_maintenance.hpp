// Background work on orders. Any number of instances may call these functions at once. Those that return int
// return the number of orders handled.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Expires orders whose payment window has passed: releases their promo code uses, and refunds partial payments.
int expire_orders(db::transaction& tx, int limit);

// Reminds the buyer, once, that a monthly or yearly purchase ends within three days, unless the buyer has
// already renewed it.
int send_renewal_reminders(db::transaction& tx, int limit);

// The account was deleted. Orders are kept for legal reasons under an untraceable pseudonym; entitlements and unpaid
// orders end.
void anonymize_buyer(db::transaction& tx, const base::uuid& user_id);
// Used promo codes and free orders count for the person's next account, until this forgets them after a year.
void purge_retained_orders(db::transaction& tx);

// Two accounts were merged: moves the orders and entitlements of `from` to `to`.
void reassign_orders(db::transaction& tx, const base::uuid& from, const base::uuid& to);

// Deletes the orders of deleted accounts after `years`, with their payments and refunds. The ledger stays, because it
// identifies nobody.
int purge_deleted_buyer_orders(db::transaction& tx, int years, int limit);

extern const db::due_condition order_has_expired;

} // namespace coursegate::billing
