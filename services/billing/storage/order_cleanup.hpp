// Background work on orders. Any number of instances may call these functions at once. Those that return int
// return the number of orders handled.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Expires orders whose time to pay has passed: releases their promo code uses, and refunds partial payments.
int expire_orders(db::transaction& tx, int most);

// Reminds the buyer, once, that a monthly or yearly purchase ends within three days, unless the buyer has
// already renewed it.
int remind_of_ends(db::transaction& tx, int most);

// If the account is deleted: cancels its unpaid orders and ends its entitlements. The orders stay, as the law
// requires, under a pseudonym that can't be traced back.
void forget_who_left(db::transaction& tx, const base::uuid& user_id);

// Two accounts were merged: moves the orders and entitlements of `from` to `to`.
void move_orders(db::transaction& tx, const base::uuid& from, const base::uuid& to);

// Does the same for all merged accounts, in case an event was lost.
void follow_joined(db::transaction& tx);

// Deletes the orders of deleted accounts that are older than `years`, with their payments and refunds. The
// ledger stays, because it names no person.
int purge_orders(db::transaction& tx, int years, int most);

} // namespace coursegate::billing
