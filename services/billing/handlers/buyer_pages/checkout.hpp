// Checkout: from "Buy" to the provider's payment page.
//
// A GET never places an order, or any link could replace an open one. After sign-in a script submits the form, if
// localStorage shows that "Buy" was clicked within an hour at this price or a higher one.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

async::task<http::response> handle_checkout(
    const context& ctx, http::request& request, const visitor& viewer);
// A phone that restores a tab reloads the form's URL with GET, without the form data.
async::task<http::response> redirect_to_product(
    const context& ctx, http::request& request, const visitor& viewer);
// Pays the amount still due, with the same or another payment method.
async::task<http::response> handle_pay_order(
    const context& ctx, http::request& request, const visitor& viewer);

// POST /v1/me/purchases: buying through the API, for a buyer's program or for the bot acting for a buyer.
// openapi.yaml describes the route.
async::task<http::response> buy_product_route(
    const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing
