// The minimum and maximum amount of each payment method. A method is not offered outside its limits.
#pragma once

#include "domain/money.hpp"

#include <optional>
#include <string_view>

namespace coursegate::billing {

struct amount_limits
{
    money min_amount;
    money max_amount; // both bounds are inclusive
};

// Nothing: the provider ("yookassa") has no limits in this currency, as a bank transfer has none.
std::optional<amount_limits> payment_limits_of(std::string_view provider, currency currency);

bool is_within_limits(std::string_view provider, const money& amount);

// The largest custom amount for any payment method: a million of the currency.
money max_custom_amount(currency currency);

} // namespace coursegate::billing
