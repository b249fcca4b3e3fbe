// Quotas on the rows that a seller or a buyer may add. Private to storage/.
//
// Call each before the row is added. Each throws `request_error` (limit_reached). None takes a lock: concurrent
// requests may exceed a limit by a few rows.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

void check_product_quota(db::transaction& tx, const base::uuid& seller_id);
void check_promo_code_quota(db::transaction& tx, const base::uuid& seller_id);
void check_gift_quota(db::transaction& tx, const base::uuid& product_id);
void check_payment_quota(db::transaction& tx, const base::uuid& order_id);

} // namespace coursegate::billing
