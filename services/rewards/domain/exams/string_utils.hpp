// String helpers for the question parsers.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// The parts between the occurrences of `separator`, empty ones included. They point into `text`. `separator` must not
// be empty: the loop would never end.
inline std::vector<std::string_view> split(std::string_view text, std::string_view separator)
{
    std::vector<std::string_view> out;
    for (auto offset = text.find(separator); offset != text.npos; offset = text.find(separator)) {
        out.push_back(text.substr(0, offset));
        text.remove_prefix(offset + separator.size());
    }
    out.push_back(text);
    return out;
}

inline bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts)
{
    return std::ranges::any_of(parts, [&](auto part) { return text.find(part) != text.npos; });
}

// Removes `prefix` if `text` begins with it.
inline bool consume_prefix(std::string_view& text, std::string_view prefix)
{
    const bool has_prefix = text.starts_with(prefix);
    if (has_prefix)
        text.remove_prefix(prefix.size());
    return has_prefix;
}

// Removes the digits that `text` begins with, and returns them.
inline std::string_view consume_digits(std::string_view& text)
{
    const auto out = text.substr(0, text.find_first_not_of("0123456789"));
    text.remove_prefix(out.size());
    return out;
}

// The first character of UTF-8 text.
inline std::string_view first_character(std::string_view text)
{
    std::size_t size = 1;
    while (size < text.size() && (static_cast<unsigned char>(text[size]) & 0xC0) == 0x80)
        ++size;
    return text.substr(0, size);
}

} // namespace coursegate::rewards
