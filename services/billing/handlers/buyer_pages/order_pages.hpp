// The buyer's pages of orders: one order with its status, and the list of all the buyer's orders.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders/orders.hpp"

#include <string>

namespace coursegate::billing {

std::string path_of_purchase(const base::uuid& order_id);

// Throws `request_error` (not_found) if the order is not the visitor's.
order load_own_order(db::transaction& tx, const visitor& viewer, const base::uuid& order_id);

// Whether the session must neither order the product nor pay for it: another author can sign in to the account, and
// would get the purchase, too.
async::task<bool> needs_own_sign_in_method(const context& ctx, const visitor& viewer, base::uuid product_id);
// Redirects to the page where the buyer chooses a sign-in method, and from there to `next`.
http::response redirect_to_sign_in_setup(const std::string& next);

async::task<http::response> purchase_page(const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> purchases_page(const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing
