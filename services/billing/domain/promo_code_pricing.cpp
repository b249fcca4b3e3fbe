#include "domain/promo_code_pricing.hpp"

#include "coursegate/base/discount.hpp"
#include "coursegate/input/uppercase.hpp"

namespace coursegate::billing {

std::string normalize_promo_code(std::string_view entered)
{
    return input::normalize_uppercase(entered);
}

price_result apply_promo_code(const money& price, const promo_terms& c, int quantity)
{
    if (!c.is_for_it || (c.amount_off && c.amount_off->currency != price.currency))
        return {order_error::code_not_for_this, price};
    if (!c.counts)
        return {order_error::code_over, price};
    if (c.left_for_buyer <= 0)
        return {order_error::code_used, price};
    if (c.left_over && *c.left_over <= 0)
        return {order_error::code_sold_out, price};
    const money cheaper{price.parts / (discounts_one_item_only(c) ? quantity : 1), price.currency};
    const auto others = price.parts - cheaper.parts;
    return {std::nullopt,
        {others + base::discounted_price(cheaper, c.percent, c.amount_off).parts, price.currency}};
}

} // namespace coursegate::billing
