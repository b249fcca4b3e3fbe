// Which promo codes a member of a team may create or see only with a further right. `percent` and `less` are as for
// base::discounted_price(), and `prices` are all prices of the products that the code applies to.
#pragma once

#include "coursegate/base/discount.hpp"
#include "coursegate/site/money_input.hpp"

#include <algorithm>
#include <optional>
#include <span>

namespace coursegate::site {

// A discount of more than half needs the right `large_codes`.
inline bool is_large_discount(
    int percent, const std::optional<base::money>& less, std::span<const base::money> prices)
{
    return percent > 50 || std::ranges::any_of(prices, [&](const base::money& price) {
        return base::is_below_half_price(base::discounted_price(price, percent, less), price);
    });
}

// A discount that leaves nothing or a nominal price also needs the right `free_access`.
inline bool is_free_discount(
    int percent, const std::optional<base::money>& less, std::span<const base::money> prices)
{
    return percent == 100 || std::ranges::any_of(prices, [&](const base::money& price) {
        const auto paid = base::discounted_price(price, percent, less);
        return base::is_below_half_price(paid, price) && is_nominal_price(paid);
    });
}

} // namespace coursegate::site
