// The pages below /admin/sales, grouped by topic; routes.cpp has their paths.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

using sales_handler = async::task<http::response>(
    const context& ctx, http::request& request, const visitor& viewer);

// The shop: overview, the seller's details, notifications of orders
sales_handler sales_overview_page, handle_create_shop, handle_update_shop, save_order_notification_form,
    terms_form_page, save_terms_form;
// The ledger entries behind a figure, as a page and as CSV for the accountant
sales_handler ledger_page, export_ledger_csv;
// Products and promo codes
sales_handler products_page, new_product_page, product_form_page, save_product_form, handle_set_product_state,
    handle_set_course_paywall;
sales_handler landing_editor_page, save_landing_form;
sales_handler promo_codes_page, save_promo_code_form, handle_toggle_promo_code;
// A product's waitlist, as a page and as JSON
sales_handler seller_waitlist_page, seller_waitlist_route;
// Orders
sales_handler orders_page, handle_gift_product, order_page, handle_refund_order, handle_cancel_order,
    handle_confirm_bank_transfer, handle_resolve_stuck_refund, handle_dispute, handle_refund_decision;
// Subscriptions
sales_handler subscriptions_page, handle_cancel_subscription, handle_end_subscriptions;
// Accounts at payment providers
sales_handler payment_methods_page, provider_settings_page, save_provider_form, handle_toggle_provider,
    handle_resolve_discrepancy, handle_reconcile_now;

} // namespace coursegate::billing
