// The payment providers that billing knows. To a buyer, each is a payment method.
#pragma once

#include "coursegate/base/enums.hpp"

#include <optional>

namespace coursegate::billing {

// `stars` are Telegram's, and `transfer` is a bank transfer that the seller confirms.
BOOST_DEFINE_ENUM_CLASS(provider_kind, yookassa, stripe, crypto_pay, stars, transfer, unknown)

// After a rollback to an older release, the database may name a provider that this code does not know. It reads as
// `unknown`, so that the other providers' payments go on.
constexpr provider_kind fallback_of(provider_kind)
{
    return provider_kind::unknown;
}

// Whether the provider emails the receipt to the buyer. A free order has no provider.
constexpr bool provider_needs_email(std::optional<provider_kind> provider)
{
    return provider == provider_kind::yookassa;
}

// Whether the payment method takes longer than a seat is held.
constexpr bool is_slow_payment_method(provider_kind provider)
{
    return provider == provider_kind::transfer;
}

} // namespace coursegate::billing
