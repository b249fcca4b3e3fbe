// Enumerators and their names in the database, in events and in the API:
//   static constexpr base::enum_names<lane, 2> lanes{{{{priority::fresh, "fresh"}, {priority::backfill, "backfill"}}}};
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
