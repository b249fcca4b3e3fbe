// The free orders of guests, which web-gateway requests after it has checked the staff's permissions.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/free_order_requested.hpp"

namespace coursegate::billing {

// Does nothing if the order exists or the guest already has the product. Throws `request_error` as gift_product().
void create_guest_order(db::transaction& tx, const events::free_order_requested& event);

// Tells the staff member that the guest got nothing, for example because the last seat was sold meanwhile.
void notify_guest_order_failed(db::transaction& tx, const events::free_order_requested& event);

} // namespace coursegate::billing
