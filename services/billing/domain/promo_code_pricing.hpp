// What a buyer pays: the price, less the discount of a promo code.
#pragma once

#include "domain/money.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::billing {

// Normalizes a code to its stored form: "весна 5" and "ВЕСНА5" are the same code.
std::string normalize_promo_code(std::string_view raw_code);

// Why an order is rejected.
enum class order_error
{
    not_on_sale,
    no_such_price, // the product has no price in this currency
    price_changed, // the page showed another price
    terms_changed, // the page showed another access period, contents, terms of sale or renewal price
    no_such_code,
    code_inactive, // the code has expired, or is disabled
    code_sold_out, // the code has no uses left
    code_used,     // this buyer has reached the code's limit per person
    code_not_applicable,
    code_total_below_minimum, // no payment method accepts the reduced price
    bought_already,           // the buyer already owns the contents for at least as long
    quantity_too_large,       // above the quantity limit per order or per person
    another_order,            // the order id belongs to another product or another buyer
    too_many_codes,           // too many wrong codes within an hour
    too_many_orders,
    sold_out,      // fewer seats are free than the buyer wants
    held_too_long, // the buyer has held seats repeatedly without paying
    blocked,       // staff have banned the buyer from all of the contents, or locked them
    cannot_renew,  // not with this product, price or payment method
};

// A promo code, as it applies to one buyer.
struct promo_terms
{
    int percent = 0;                   // the discount is either a percentage,
    std::optional<money> amount_off{}; // or a fixed amount, valid for its currency only
    bool applies_to_product = true;
    bool is_active = true;                   // the code is enabled and has not expired
    std::optional<std::int64_t> uses_left{}; // nothing: unlimited
    std::int64_t uses_left_for_buyer = 1;
};

struct price_result
{
    std::optional<order_error> refusal{};
    money total; // valid only if there is no rejection
};
// `price` covers the whole quantity. A fixed discount applies once. A percentage applies to each item, but a code
// above 50 % is meant for one guest and applies to one item.
price_result apply_promo_code(const money& price, const promo_terms& terms, int quantity = 1);
inline bool discounts_one_item_only(const promo_terms& terms)
{
    return terms.percent > 50;
}

} // namespace coursegate::billing
