// billing.product_views: how often a product's page was viewed each day. Stores nothing about the viewers.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Counts a view of the product's page if the product is on sale. One statement, so db::pool::autocommit is
// enough.
void record_product_view(db::transaction& tx, const base::uuid& product_id);

} // namespace coursegate::billing
