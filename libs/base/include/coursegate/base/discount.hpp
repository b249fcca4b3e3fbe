// The arithmetic of promo codes.
#pragma once

#include "coursegate/base/money.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace coursegate::base {

// The price reduced by `less` if given, else by `percent`; never below 0. Rounds down, in the buyer's favour. An amount
// in another currency takes nothing off.
inline money discounted_price(const money& price, int percent, const std::optional<money>& less)
{
    if (!less)
        return {price.parts * (100 - percent) / 100, price.currency};
    const auto off = less->currency == price.currency ? less->parts : 0;
    return {std::max<std::int64_t>(0, price.parts - off), price.currency};
}

inline bool is_below_half_price(const money& paid, const money& full)
{
    return paid.parts < full.parts / 2; // 50 % of an odd price is rounded down
}

} // namespace coursegate::base
