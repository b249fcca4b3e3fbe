// What a buyer pays: the price, less the discount of a promo code.
#pragma once

#include "domain/money.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::billing {

// Normalizes a code to its stored form: "весна 5" and "ВЕСНА5" are the same code.
std::string code_of(std::string_view typed);

// The price reduced by `less` if given, else by `percent`; never below 0. Rounds down, in the buyer's favour.
money reduced(const money& price, int percent, const std::optional<money>& less);

// Why an order is refused.
enum class order_refusal
{
    not_on_sale,
    no_such_price, // the product has no price in this currency
    price_changed, // the page showed another price
    no_such_code,
    code_over,     // the code has expired, or is switched off
    code_sold_out, // the code has no uses left
    code_used,     // this buyer has reached the code's limit per person
    code_not_for_this,
    code_leaves_too_little, // no way to pay takes the reduced price
    bought_already,         // the buyer already owns the contents for at least as long
    too_many_pieces,        // more than one order, or one person, may have
    another_order,          // the order id belongs to another product or another buyer
    too_many_codes,         // too many wrong codes within an hour
    too_many_orders,
    sold_out,      // fewer places are free than the buyer wants
    held_too_long, // the buyer has held places again and again without paying
};

// A promo code, as it applies to one buyer.
struct code_offer
{
    int percent = 0;                         // the discount is either a percentage,
    std::optional<money> less{};             // or a fixed amount, valid for its currency only
    bool is_for_it = true;                   // the code applies to this product
    bool counts = true;                      // the code is switched on and has not expired
    std::optional<std::int64_t> left_over{}; // uses left; nothing: unlimited
    std::int64_t left_for_buyer = 1;
};

struct priced
{
    std::optional<order_refusal> refusal{};
    money total; // valid only if there is no refusal
};
// `price` is that of all pieces. A fixed amount comes off once. A percentage comes off each piece; but a code above
// 50 % is a present for one guest, and counts for one piece.
priced with_code(const money& price, const code_offer& c, int quantity = 1);
inline bool is_for_one_piece(const code_offer& c)
{
    return c.percent > 50;
}

} // namespace coursegate::billing
