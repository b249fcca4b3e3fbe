// Parses what staff type or paste into a search: words, or any identifier that we have shown or sent.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::input {

struct search_query
{
    std::string words;                    // cleaned; of a pasted email address, only the address
    std::optional<std::int64_t> number{}; // of "36", "#36", "№ 36 · Python", "заказ 36", "receipt-36.pdf"
    std::vector<base::uuid> ids{};        // found anywhere in the text
    // For exact comparison: the text as it is, the text or the end of a URL as normalize_uppercase() returns it, and
    // the number. None is empty.
    std::vector<std::string> codes{};
};

search_query parse_search_query(std::string_view entered);

} // namespace coursegate::input
