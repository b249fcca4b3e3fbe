// How a product and its payment methods are described to a buyer, in the buyer's language.
#pragma once

#include "storage/catalog/storefront_queries.hpp"
#include "storage/orders/orders.hpp"
#include "storage/products.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// "Lifetime access", "until 5 January 2027"
std::string format_access_term(const site::page_translator& tr, const product& product);
// "51 videos · 7 hours · Homework review"; counts lessons if there are no videos yet. Empty if the text would only
// repeat the product's title.
std::string format_content_summary(
    const site::page_translator& tr, const std::vector<content_view>& parts, const std::string& title);

// What the purchase adds for a person who has some of its videos; empty for everybody else.
std::string format_product_gain(const site::page_translator& tr, const product_gain& gain);

// "3 seats left", "Sold out"; empty for an unlimited product.
std::string format_seats_left(const site::page_translator& tr, std::optional<int> seats_left);
// "1 500 ₽", or "Free".
std::string format_price(const site::page_translator& tr, const money& price);
// "1 of 3 refunded"; empty unless the order is paid and some of its items were refunded.
std::string format_refunded_items(const site::page_translator& tr, const order& order);

std::string path_of_product(const base::uuid& product_id);
// The data for a product's card in the shop (product_card.part.html). `parts` may include other products'
// parts.
nlohmann::json product_card_json(const site::page_translator& tr, const product& product,
    const std::vector<content_view>& parts, const site::visitor& viewer);

// The path at which an owner finds the videos among these contents.
std::string path_to_videos(const std::vector<content>& contents);
// The product's other goods, each with the path at which an owner uses it.
nlohmann::json item_links_json(const site::page_translator& tr, const std::vector<content_view>& parts);

// "Card or SBP via YooKassa"
std::string payment_method_label(const site::page_translator& tr, provider_kind provider);
// The same, with a warning if the provider is one of `in_test_mode`.
std::string payment_method_label(
    const site::page_translator& tr, provider_kind provider, const std::vector<provider_kind>& in_test_mode);
// "paid", or "paid (test)".
std::string with_test_suffix(const site::page_translator& tr, const std::string& text, bool is_test);

std::vector<std::string> non_empty_lines(const std::string& text);

// One payment method for a product.
struct payment_option
{
    std::optional<provider_kind> provider; // nothing: there is nothing to pay
    money price;

    std::string key_without_amount() const; // "yookassa RUB "
    // The form's value for this option: "yookassa RUB 150000", with the price that the page showed.
    std::string form_key() const;
    // Throws `request_error` naming "payment_method".
    static payment_option from_form_key(const std::string& key);
};

// The payment options that `viewer` can use, the likeliest first. Slow methods are omitted if seats are limited.
std::vector<payment_option> list_payment_options(db::transaction& tx, const base::uuid& seller_id,
    const std::vector<money>& prices, const site::visitor& viewer, bool has_limited_seats);

// The price in the currency that `viewer` most likely pays with; null if there are no prices.
const money* preferred_price(const std::vector<money>& prices, const site::visitor& viewer);

} // namespace coursegate::billing
