// Payment methods in another currency than that of an unpaid order. An order has one currency, so choosing such a
// method creates a new order, which replaces the old order.
#pragma once

#include "handlers/buyer_pages/product_display.hpp"
#include "storage/orders/orders.hpp"

#include <vector>

namespace coursegate::billing {

struct currency_option
{
    payment_option option;
    // Without an order id; has the old order's promo code if the code counts in this currency.
    order_input replacement;
};

// With today's prices. Empty if the order is not open, or if a part of its money has arrived.
std::vector<currency_option> other_currency_options(
    db::transaction& tx, const order& order, const site::visitor& viewer);

} // namespace coursegate::billing
