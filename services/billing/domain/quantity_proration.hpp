// Orders with a quantity above 1: prorating amounts, and formatting the title.
#pragma once

#include "domain/money.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

// The most items in one order. The table `orders` and the SQL function quantity_limit() have the same number.
inline constexpr int max_order_quantity = 10;

// Prorates `total` for `quantity` out of `total_quantity` items, rounded down. The full quantity gets the whole amount, so
// successive shares of the remainder add up exactly.
inline money prorate_amount(const money& total, int quantity, int total_quantity)
{
    return {
        total.parts / total_quantity * quantity + total.parts % total_quantity * quantity / total_quantity,
        total.currency};
}

struct receipt_line
{
    int quantity = 1;
    money unit_price;
};
// One line, or two whose prices differ by the smallest coin, that add up to `total` exactly. No line costs 0.
inline std::vector<receipt_line> split_into_receipt_lines(const money& total, int quantity)
{
    const auto unit_parts = total.parts / quantity;
    const auto rounded_up_count = static_cast<int>(total.parts % quantity);
    std::vector<receipt_line> out;
    if (unit_parts > 0)
        out.push_back({quantity - rounded_up_count, {unit_parts, total.currency}});
    if (rounded_up_count > 0)
        out.push_back({rounded_up_count, {unit_parts + 1, total.currency}});
    return out;
}

// "Premiere × 3"; the title alone for one item.
inline std::string title_with_quantity(const std::string& title, int quantity)
{
    return quantity == 1 ? title : title + " × " + std::to_string(quantity);
}

} // namespace coursegate::billing
