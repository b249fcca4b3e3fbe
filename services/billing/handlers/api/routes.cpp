#include "handlers/api/orders_api.hpp"
#include "handlers/api/products_api.hpp"
#include "handlers/context.hpp"

namespace coursegate::billing {

std::vector<site::inner_route> api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/sellers", by(list_sellers_route)},
        {"GET", "/v1/products", by(list_products_route)},
        {"PUT", "/v1/products/{product_id}", by(put_product_route)},
        {"GET", "/v1/promo-codes", by(list_promo_codes_route)},
        {"PUT", "/v1/promo-codes/{code_id}", by(put_promo_code_route)},
        {"GET", "/v1/orders", by(list_orders_route)},
        {"GET", "/v1/orders/{order_id}", by(get_order_route)},
        {"POST", "/v1/orders", by(gift_product_route)},
        {"POST", "/v1/orders/{order_id}/refund", by(refund_order_route)},
        {"GET", "/v1/ledger", by(list_ledger_route)},
    };
}

} // namespace coursegate::billing
