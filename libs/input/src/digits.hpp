// ASCII digits, whatever the locale.
#pragma once

#include <algorithm>
#include <string_view>

namespace coursegate::input {

inline bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

inline bool is_digits(std::string_view text)
{
    return !text.empty() && std::ranges::all_of(text, is_digit);
}

} // namespace coursegate::input
