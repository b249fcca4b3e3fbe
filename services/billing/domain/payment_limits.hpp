// The minimum and maximum amount of each payment method. A method is not offered outside its limits.
#pragma once

#include "domain/money.hpp"
#include "domain/provider_kind.hpp"

#include <optional>

namespace coursegate::billing {

struct amount_limits
{
    money min_amount;
    money max_amount; // both bounds are inclusive
};

// Nothing: the provider has no limits in this currency, as a bank transfer has none.
std::optional<amount_limits> payment_limits_of(provider_kind provider, currency currency);

bool is_within_limits(provider_kind provider, const money& amount);

// The largest custom amount for any payment method: a million of the currency.
money max_custom_amount(currency currency);

} // namespace coursegate::billing
