#include "handlers/context.hpp"
#include "handlers/seller_pages/pages.hpp"

namespace coursegate::billing {

std::vector<site::inner_route> seller_pages(const context& d)
{
    const auto by = site::with_context(d);
    return {
        {"GET", "/admin/sales", by(sales_overview)},
        {"POST", "/admin/sales", by(start_selling)},
        {"POST", "/admin/sales/shop", by(change_shop)},
        {"GET", "/admin/sales/terms", by(terms_form_page)},
        {"POST", "/admin/sales/terms", by(save_terms_form)},
        {"POST", "/admin/sales/notices", by(change_notices)},
        {"GET", "/admin/sales/entries", by(ledger_entries)},
        {"GET", "/admin/sales/csv", by(ledger_csv)},
        {"GET", "/admin/sales/products", by(products_page)},
        {"GET", "/admin/sales/new-product", by(new_product_page)},
        {"GET", "/admin/sales/products/{id}", by(product_form_page)},
        {"POST", "/admin/sales/products/{id}", by(save_product_form)},
        {"GET", "/admin/sales/products/{id}/page", by(story_form_page)},
        {"POST", "/admin/sales/products/{id}/page", by(save_story_form)},
        {"POST", "/admin/sales/products/{id}/state", by(product_state_form)},
        {"GET", "/admin/sales/products/{id}/waiting", by(sellers_line_page)},
        {"POST", "/admin/sales/courses/{id}", by(for_buyers_form)},
        {"GET", "/admin/sales/codes", by(codes_page)},
        {"POST", "/admin/sales/codes/{id}", by(save_code_form)},
        {"POST", "/admin/sales/codes/{id}/state", by(switch_code_form)},
        {"GET", "/admin/sales/orders", by(orders_page)},
        {"POST", "/admin/sales/orders", by(give_form)},
        {"GET", "/admin/sales/orders/{id}", by(order_page)},
        {"POST", "/admin/sales/orders/{id}/refund", by(refund_form)},
        {"POST", "/admin/sales/orders/{id}/request", by(request_answer_form)},
        {"POST", "/admin/sales/orders/{id}/cancel", by(cancel_form)},
        {"POST", "/admin/sales/orders/{id}/arrived", by(arrived_form)},
        {"POST", "/admin/sales/orders/{id}/returned", by(returned_form)},
        {"POST", "/admin/sales/orders/{id}/dispute", by(dispute_form)},
        {"GET", "/admin/sales/money", by(money_page)},
        {"GET", "/admin/sales/money/{provider}", by(provider_page)},
        {"POST", "/admin/sales/money/{provider}", by(save_provider_form)},
        {"POST", "/admin/sales/money/{provider}/state", by(switch_provider_form)},
        {"POST", "/admin/sales/differences/{id}", by(difference_form)},
        {"POST", "/admin/sales/comparison", by(compare_form)},
        {"GET", "/v1/products/{product_id}/waiting", by(sellers_line_route)},
    };
}

} // namespace coursegate::billing
