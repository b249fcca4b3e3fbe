#include "domain/promo_code_pricing.hpp"

#include "coursegate/base/discount.hpp"
#include "coursegate/input/uppercase.hpp"

namespace coursegate::billing {

std::string normalize_promo_code(std::string_view raw_code)
{
    return input::normalize_uppercase(raw_code);
}

price_result apply_promo_code(const money& price, const promo_terms& terms, int quantity)
{
    if (!terms.applies_to_product || (terms.amount_off && terms.amount_off->currency != price.currency))
        return {order_error::code_not_applicable, price};
    if (!terms.is_active)
        return {order_error::code_inactive, price};
    if (terms.uses_left_for_buyer <= 0)
        return {order_error::code_used, price};
    if (terms.uses_left && *terms.uses_left <= 0)
        return {order_error::code_sold_out, price};
    const money discountable{price.parts / (discounts_one_item_only(terms) ? quantity : 1), price.currency};
    const auto undiscounted_parts = price.parts - discountable.parts;
    return {std::nullopt,
        {undiscounted_parts + base::discounted_price(discountable, terms.percent, terms.amount_off).parts,
            price.currency}};
}

} // namespace coursegate::billing
