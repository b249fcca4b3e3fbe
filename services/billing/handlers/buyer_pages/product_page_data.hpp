// Turns what was read about a product into the data of its page and of its purchase box.
#pragma once

#include "handlers/buyer_pages/catalog_and_product_pages.hpp"
#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "storage/sellers/sellers.hpp"
#include "storage/subscriptions.hpp"
#include "storage/waitlist/waitlist.hpp"

#include "coursegate/site/request_error.hpp"

namespace coursegate::billing {

struct product_view
{
    billing::product product;
    std::vector<content_view> parts;
    std::vector<item_description> items;
    std::vector<module_view> modules;
    std::optional<seller> sold_by;
    std::optional<seller_terms> terms;
    std::string terms_version;
    landing_content landing;
    std::optional<base::time_point> renews_until{};
    std::vector<payment_option> payment_options;
    std::vector<provider_kind> in_test_mode;
    std::optional<order_error> refusal;
    bool is_off_sale = false; // for this visitor
    bool has_code = false;    // a valid promo code is applied
    bool is_code_for_one = false;
    quantity_limit limit;
    int quantity = 1; // as requested, capped by the limit
    bool is_owned = false;
    bool may_have_bought_in_telegram = false;
    product_gain gain;
    bool is_sold_out = false;                // for this visitor, who may have a seat already
    std::optional<order> reservation;        // the visitor's unpaid order that holds seats
    std::optional<waitlist_status> waitlist; // set if the visitor may want more seats than are left
    // Set if buying would renew: when the visitor's term ends.
    std::optional<base::time_point> renewal_start{};
    std::optional<subscription> subscribed; // the visitor's, unless it is cancelled
    std::vector<std::string>
        replaced_titles; // of the subscriptions that subscribing to this product would replace
    std::vector<provider_kind> renewing_providers;
    std::optional<base::time_point> first_term_end{}; // if the visitor subscribed now
    std::optional<site::request_error> amount_error;  // of a product with a custom amount
};

// Where a buyer links Telegram, which offers to merge its account, and then returns to `next`.
std::string link_telegram_path(const std::string& next);

bool is_promo_code_error(order_error error);

// The first payment option gets the main button.
void put_chosen_option_first(product_view& view, const checkout_fields& checkout);

nlohmann::json product_page_data(const context& ctx, const site::page_translator& tr,
    const product_view& view, const checkout_fields& checkout, const visitor& viewer);

} // namespace coursegate::billing
