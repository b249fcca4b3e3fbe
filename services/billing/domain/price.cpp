#include "domain/price.hpp"

#include "coursegate/input/capitals.hpp"

#include <algorithm>

namespace coursegate::billing {

std::string code_of(std::string_view typed)
{
    return input::capitals(typed);
}

money reduced(const money& price, int percent, const std::optional<money>& less)
{
    if (less)
        return {std::max<std::int64_t>(0, price.parts - less->parts), price.currency};
    return {price.parts * (100 - percent) / 100, price.currency};
}

priced with_code(const money& price, const code_offer& c, int quantity)
{
    if (!c.is_for_it || (c.less && c.less->currency != price.currency))
        return {order_refusal::code_not_for_this, price};
    if (!c.counts)
        return {order_refusal::code_over, price};
    if (c.left_for_buyer <= 0)
        return {order_refusal::code_used, price};
    if (c.left_over && *c.left_over <= 0)
        return {order_refusal::code_sold_out, price};
    const money cheaper{price.parts / (is_for_one_piece(c) ? quantity : 1), price.currency};
    const auto others = price.parts - cheaper.parts;
    return {std::nullopt, {others + reduced(cheaper, c.percent, c.less).parts, price.currency}};
}

} // namespace coursegate::billing
