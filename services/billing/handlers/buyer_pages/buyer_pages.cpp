#include "handlers/buyer_pages/after_paying.hpp"
#include "handlers/buyer_pages/order.hpp"
#include "handlers/buyer_pages/purchase.hpp"
#include "handlers/buyer_pages/receipt.hpp"
#include "handlers/buyer_pages/shop.hpp"
#include "handlers/buyer_pages/story.hpp"
#include "handlers/buyer_pages/waiting.hpp"
#include "handlers/context.hpp"

namespace coursegate::billing {

std::vector<site::inner_route> buyer_pages(const context& d)
{
    const auto by = site::with_context(d);
    std::vector<site::inner_route> out{
        {"GET", "/shop", by(shop_page)},
        {"GET", "/shop/{product}", by(product_page)},
        {"GET", "/shop/{product}/order", by(lead_back_to_product)},
        {"POST", "/shop/{product}/order", by(order_form)},
        {"GET", "/shop/{product}/pictures/{picture}", by(picture_file)},
        {"GET", "/shops/{seller}", by(sellers_shop_page)},
        {"GET", "/shops/{seller}/terms", by(terms_page)},
        {"GET", "/purchases", by(purchases_page)},
        {"GET", "/purchases/{order}", by(purchase_page)},
        {"POST", "/purchases/{order}/pay", by(pay_form)},
        {"POST", "/purchases/{order}/refund-request", by(refund_request_form)},
        {"GET", "/purchases/{order}/receipt", by(receipt_file)},
        {"POST", "/v1/me/purchases", by(buy_route)},
    };
    for (auto& route : waiting_pages(d))
        out.push_back(std::move(route));
    return out;
}

} // namespace coursegate::billing
