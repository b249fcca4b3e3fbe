// The pages below /admin/sales, grouped by topic; routes.cpp has their paths.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

using sales_page = async::task<http::response>(const context& d, http::request& request, const visitor& who);

// The shop: overview, the seller's details, notices of orders
sales_page sales_overview, start_selling, change_shop, change_notices, terms_form_page, save_terms_form;
// The ledger entries behind a figure, as a page and as CSV for the accountant
sales_page ledger_entries, ledger_csv;
// Products and promo codes
sales_page products_page, new_product_page, product_form_page, save_product_form, product_state_form,
    for_buyers_form;
sales_page story_form_page, save_story_form;
sales_page codes_page, save_code_form, switch_code_form;
// A product's waiting list, as a page and as JSON
sales_page sellers_line_page, sellers_line_route;
// Orders
sales_page orders_page, give_form, order_page, refund_form, cancel_form, arrived_form, returned_form,
    dispute_form, request_answer_form;
// Accounts at payment providers
sales_page money_page, provider_page, save_provider_form, switch_provider_form, difference_form, compare_form;

} // namespace coursegate::billing
