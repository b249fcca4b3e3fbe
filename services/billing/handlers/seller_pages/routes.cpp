#include "handlers/context.hpp"
#include "handlers/seller_pages/page_handlers.hpp"

namespace coursegate::billing {

std::vector<site::inner_route> seller_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/sales", by(sales_overview_page)},
        {"POST", "/admin/sales", by(handle_create_shop)},
        {"POST", "/admin/sales/shop", by(handle_update_shop)},
        {"GET", "/admin/sales/terms", by(terms_form_page)},
        {"POST", "/admin/sales/terms", by(save_terms_form)},
        {"POST", "/admin/sales/notifications", by(save_order_notification_form)},
        {"GET", "/admin/sales/ledger", by(ledger_page)},
        {"GET", "/admin/sales/csv", by(export_ledger_csv)},
        {"GET", "/admin/sales/products", by(products_page)},
        {"GET", "/admin/sales/new-product", by(new_product_page)},
        {"GET", "/admin/sales/products/{id}", by(product_form_page)},
        {"POST", "/admin/sales/products/{id}", by(save_product_form)},
        {"GET", "/admin/sales/products/{id}/page", by(landing_editor_page)},
        {"POST", "/admin/sales/products/{id}/page", by(save_landing_form)},
        {"POST", "/admin/sales/products/{id}/state", by(handle_set_product_state)},
        {"GET", "/admin/sales/products/{id}/waitlist", by(seller_waitlist_page)},
        {"POST", "/admin/sales/courses/{id}", by(handle_set_course_paywall)},
        {"GET", "/admin/sales/codes", by(promo_codes_page)},
        {"POST", "/admin/sales/codes/{id}", by(save_promo_code_form)},
        {"POST", "/admin/sales/codes/{id}/state", by(handle_toggle_promo_code)},
        {"GET", "/admin/sales/orders", by(orders_page)},
        {"POST", "/admin/sales/orders", by(handle_gift_product)},
        {"GET", "/admin/sales/orders/{id}", by(order_page)},
        {"POST", "/admin/sales/orders/{id}/refund", by(handle_refund_order)},
        {"POST", "/admin/sales/orders/{id}/request", by(handle_refund_decision)},
        {"POST", "/admin/sales/orders/{id}/cancel", by(handle_cancel_order)},
        {"POST", "/admin/sales/orders/{id}/mark-paid", by(handle_confirm_bank_transfer)},
        {"POST", "/admin/sales/orders/{id}/returned", by(handle_resolve_stuck_refund)},
        {"POST", "/admin/sales/orders/{id}/dispute", by(handle_dispute)},
        {"POST", "/admin/sales/orders/{id}/cancel-subscription", by(handle_cancel_subscription)},
        {"POST", "/admin/sales/products/{id}/end-subscriptions", by(handle_end_subscriptions)},
        {"GET", "/admin/sales/subscriptions", by(subscriptions_page)},
        {"GET", "/admin/sales/payment-methods", by(payment_methods_page)},
        {"GET", "/admin/sales/payment-methods/{provider}", by(provider_settings_page)},
        {"POST", "/admin/sales/payment-methods/{provider}", by(save_provider_form)},
        {"POST", "/admin/sales/payment-methods/{provider}/state", by(handle_toggle_provider)},
        {"POST", "/admin/sales/discrepancies/{id}", by(handle_resolve_discrepancy)},
        {"POST", "/admin/sales/reconciliation", by(handle_reconcile_now)},
        {"GET", "/v1/products/{product_id}/waitlist", by(seller_waitlist_route)},
    };
}

} // namespace coursegate::billing
