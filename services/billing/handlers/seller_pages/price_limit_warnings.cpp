#include "handlers/seller_pages/price_limit_warnings.hpp"

#include "domain/payment_limits.hpp"

#include <algorithm>

namespace coursegate::billing {

std::string format_payment_limits(const shop_translator& tr, provider_kind provider, currency currency)
{
    const auto limits = payment_limits_of(provider, currency);
    if (!limits)
        return {};
    return tr.text(texts::msg("{provider} accepts amounts from {least} to {max}."),
        {{"provider", tr.provider_label(provider)}, {"least", tr.money_text(limits->min_amount)},
            {"max", tr.money_text(limits->max_amount)}});
}

std::vector<std::string> price_limit_warnings(const shop_translator& tr,
    const std::vector<seller_account>& accounts, const product& product, const promo_code* code)
{
    std::vector<std::string> out;
    if (code && (product.state == product_state::withdrawn ||
                    code->product_id.value_or(product.product_id) != product.product_id))
        return out;
    for (const auto& regular_price : product.prices) {
        const auto price = code ? discounted_price(regular_price, *code) : regular_price;
        if (price.parts == 0 || (code && price == regular_price))
            continue;
        for (const auto& account : accounts) {
            const bool is_offered = account.is_enabled && std::ranges::find(account.currencies,
                                                              price.currency) != account.currencies.end();
            if (is_offered && !code && product.seats_left && is_slow_payment_method(account.provider))
                out.push_back(tr.text(
                    texts::msg(
                        "Seats are reserved for only 10 minutes, so buyers cannot pay {amount} by bank transfer."),
                    {{"amount", tr.money_text(price)}}));
            else if (is_offered && !is_within_limits(account.provider, price))
                out.push_back(
                    format_payment_limits(tr, account.provider, price.currency) + " " +
                    tr.text(
                        texts::msg("“{title}” cannot be purchased for {amount} with this payment method."),
                        {{"title", product.title}, {"amount", tr.money_text(price)}}));
        }
    }
    return out;
}

std::string format_stock_level(const shop_translator& tr, const std::optional<stock_level>& stock)
{
    if (!stock)
        return {};
    return tr.text(stock->held == 0
                       ? texts::msg("Seats taken: {taken} of {max}")
                       : texts::msg("Seats taken: {taken} of {max}, including {held} awaiting payment"),
        {{"taken", std::to_string(stock->taken)}, {"max", std::to_string(stock->max_count)},
            {"held", std::to_string(stock->held)}});
}

} // namespace coursegate::billing
