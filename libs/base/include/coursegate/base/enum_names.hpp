// Names for an enum whose words cannot be its enumerators. Any other enum is described (enums.hpp).
//   static constexpr base::enum_names<currency, 2> codes{{{{currency::rub, "RUB"}, {currency::usd, "USD"}}}};
#pragma once

#include <array>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace coursegate::base {

template <class E, std::size_t N>
struct enum_names
{
    std::array<std::pair<E, std::string_view>, N> all;

    constexpr std::string_view name_of(E value) const
    {
        for (const auto& [known, word] : all)
            if (known == value)
                return word;
        throw std::logic_error("enumerator has no name");
    }

    constexpr std::optional<E> find(std::string_view text) const
    {
        for (const auto& [known, word] : all)
            if (word == text)
                return known;
        return std::nullopt;
    }
};

} // namespace coursegate::base
