// The products that billing keeps for other daemons' listings (docs/reference/extension-points.md).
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
