// One order as its buyer sees it: waiting for money, paid, or what else became of it; and the list of all.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders.hpp"

#include <string>

namespace coursegate::billing {

std::string path_of_purchase(const base::uuid& order_id);

// Throws `refused` (not_found) for one that is not theirs.
order own_order(db::transaction& tx, const visitor& who, const base::uuid& order_id);

async::task<http::response> purchase_page(const context& d, http::request& request, const visitor& who);
async::task<http::response> purchases_page(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::billing
