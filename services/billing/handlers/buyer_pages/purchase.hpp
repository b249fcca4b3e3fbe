// The buyer's pages of orders: one order with its status, and the list of all the buyer's orders.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders.hpp"

#include <string>

namespace coursegate::billing {

std::string path_of_purchase(const base::uuid& order_id);

// Throws `refused` (not_found) if the order is not the visitor's.
order own_order(db::transaction& tx, const visitor& who, const base::uuid& order_id);

async::task<http::response> purchase_page(const context& d, http::request& request, const visitor& who);
async::task<http::response> purchases_page(const context& d, http::request& request, const visitor& who);

} // namespace coursegate::billing
