#include "domain/payment_limits.hpp"

namespace coursegate::billing {
namespace {

struct provider_limits
{
    provider_kind provider;
    base::currency currency;
    std::int64_t min_amount, max_amount; // in the currency's minor unit
};

// No provider's API reports its limits. YooKassa's minimum of 1 RUB, and Stripe's 50 cents and eight digits, are the
// vendors' usual limits. The rest are estimates that were not tried at the real services: YooKassa's maximum (a
// contract may set less), Stripe's minimum in UAH, Crypto Pay's range and the maximum of Stars.
constexpr provider_limits known_limits[] = {
    {provider_kind::yookassa, currency::rub, 1'00, 700'000'00},
    {provider_kind::stripe, currency::usd, 50, 999'999'99},
    {provider_kind::stripe, currency::eur, 50, 999'999'99},
    {provider_kind::stripe, currency::uah, 30'00,
        999'999'99}, // must be worth 50 cents when Stripe converts the amount
    {provider_kind::crypto_pay, currency::usdt, 10'000, 25'000'000'000},        // 0.01 to 25,000
    {provider_kind::crypto_pay, currency::ton, 10'000'000, 10'000'000'000'000}, // 0.01 to 10,000
    {provider_kind::stars, currency::stars, 1, 100'000}, // the view v_star_offers repeats the maximum
};

} // namespace

std::optional<amount_limits> payment_limits_of(provider_kind provider, currency currency)
{
    for (const auto& limits : known_limits)
        if (limits.provider == provider && limits.currency == currency)
            return amount_limits{{limits.min_amount, currency}, {limits.max_amount, currency}};
    return std::nullopt;
}

bool is_within_limits(provider_kind provider, const money& amount)
{
    const auto limits = payment_limits_of(provider, amount.currency);
    return !limits || (amount.parts >= limits->min_amount.parts && amount.parts <= limits->max_amount.parts);
}

money max_custom_amount(currency currency)
{
    return parse_money("1000000", currency).value();
}

} // namespace coursegate::billing
