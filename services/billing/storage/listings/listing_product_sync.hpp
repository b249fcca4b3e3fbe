// The products that billing keeps for other daemons' listings (docs/reference/extending.md).
//
// The shop has one card for each show. When a listing goes off sale, its unpaid orders end and late payments are
// refunded. Stars cannot buy in-person events. For a listing without a price, such as a tip, the buyer chooses the
// amount: no promo code applies, and the shop does not list it.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::billing {

// Makes the products equal to billing.v_listings, and ends the payment window of the orders that are off sale now;
// expire_orders() closes those orders. `course_id` 0: all courses. Idempotent, and a sweep repeats it, so a crash or a
// lost event only delays it.
void sync_listings(db::transaction& tx, std::int64_t course_id = 0);

// Revokes one restricted item from a person who is no longer eligible, and notifies the person. False: there is no
// such order.
bool revoke_ineligible_order(db::transaction& tx);

extern const db::due_condition listings_need_check;

} // namespace coursegate::billing
