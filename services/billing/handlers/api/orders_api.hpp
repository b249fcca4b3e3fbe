// /v1/orders and /v1/ledger; openapi.yaml describes them.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

async::task<http::response> list_orders_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> get_order_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> gift_product_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> refund_order_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> list_ledger_route(
    const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing
