// /v1/sellers, /v1/products and /v1/promo-codes; openapi.yaml describes them.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

async::task<http::response> list_sellers_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> list_products_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> put_product_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> list_promo_codes_route(
    const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> put_promo_code_route(
    const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing
