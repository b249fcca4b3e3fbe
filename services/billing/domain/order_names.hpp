// The names by which a seller may look for an order: whatever we have printed or sent out.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

struct order_names
{
    std::string text;                     // cleaned
    std::string email;                    // as addresses are stored; `text` if it is no whole address
    std::optional<std::int64_t> number{}; // of "36", "#36", "№ 36 · Python", "заказ 36", "receipt-36.pdf"
    std::vector<base::uuid> ids{};        // of orders, payments or refunds, wherever they stand in the text
};
order_names order_names_in(std::string_view typed);

// The word of `?from=` as orders keep it: small Latin and Cyrillic letters, digits, "-" and "_", at most 32 of them.
// Anything else is left out, because a mistyped link must still sell.
std::string source_of(std::string_view typed);

} // namespace coursegate::billing
