#include "handlers/buyer_pages/catalog_and_product_pages.hpp"
#include "handlers/buyer_pages/checkout.hpp"
#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/paid_order_sections.hpp"
#include "handlers/buyer_pages/receipt_pdf.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/buyer_pages/waitlist.hpp"
#include "handlers/context.hpp"

namespace coursegate::billing {

std::vector<site::inner_route> buyer_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    std::vector<site::inner_route> out{
        {"GET", "/shop", by(shop_page)},
        {"GET", "/shop/{product}", by(product_page)},
        {"GET", "/shop/{product}/order", by(redirect_to_product)},
        {"POST", "/shop/{product}/order", by(handle_checkout)},
        {"GET", "/shop/{product}/pictures/{picture}", by(serve_product_image)},
        {"GET", "/shops/{seller}", by(seller_shop_page)},
        {"GET", "/shops/{seller}/terms", by(seller_terms_page)},
        {"GET", "/purchases", by(purchases_page)},
        {"GET", "/purchases/{order}", by(purchase_page)},
        {"POST", "/purchases/{order}/pay", by(handle_pay_order)},
        {"POST", "/purchases/{order}/refund-request", by(handle_refund_request)},
        {"GET", "/purchases/{order}/receipt", by(download_receipt)},
        {"POST", "/v1/me/purchases", by(buy_product_route)},
    };
    for (auto* const table : {waitlist_routes, subscription_routes})
        for (auto& route : table(ctx))
            out.push_back(std::move(route));
    return out;
}

} // namespace coursegate::billing
