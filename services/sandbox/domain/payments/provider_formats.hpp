// Money and times as YooKassa and Crypto Pay write them. Internally, money is an integer count of its
// smallest unit.
#pragma once

#include "coursegate/base/clock.hpp"
#include "domain/string_helpers.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::sandbox {

constexpr int rouble_digits = 2;
constexpr int cent_digits = 2;
constexpr int coin_digits = 9; // of every asset at Crypto Pay

// Parses "12.5", with at most `digits` decimals. Returns nullopt for any other text, or for more than 10^17
// units.
inline std::optional<std::int64_t> parse_decimal(std::string_view text, int digits)
{
    const auto point = text.find('.');
    const auto integer_part = text.substr(0, point);
    const auto rest = point == std::string_view::npos ? std::string_view() : text.substr(point + 1);
    const bool is_short =
        rest.size() <= static_cast<std::size_t>(digits) && integer_part.size() + rest.size() <= 17;
    if (integer_part.empty() || !is_short || (point != std::string_view::npos && rest.empty()) ||
        text.find_first_not_of("0123456789.") != std::string_view::npos || rest.contains('.'))
        return std::nullopt;
    std::string parts(integer_part);
    parts += rest;
    parts.append(static_cast<std::size_t>(digits) - rest.size(), '0');
    const auto value = to_integer(parts);
    constexpr std::int64_t max_value = 100'000'000'000'000'000;
    return value && *value <= max_value ? value : std::nullopt;
}

// "12.50"
inline std::string format_decimal(std::int64_t parts, int digits)
{
    auto out = std::to_string(parts);
    const auto fraction_digits = static_cast<std::size_t>(digits);
    if (out.size() <= fraction_digits)
        out.insert(0, fraction_digits + 1 - out.size(), '0');
    return out.insert(out.size() - fraction_digits, ".");
}

// "12.5"
inline std::string format_trimmed_decimal(std::int64_t parts, int digits)
{
    auto out = format_decimal(parts, digits);
    out.erase(out.find_last_not_of('0') + 1);
    if (out.ends_with('.'))
        out.pop_back();
    return out;
}

// a × b / c without overflow, rounded down.
constexpr std::int64_t multiply_divide(std::int64_t value, std::int64_t multiplier, std::int64_t divisor)
{
    return value / divisor * multiplier + value % divisor * multiplier / divisor;
}

// "2026-01-02T03:04:05.678Z"
inline std::string to_iso8601_millis(base::time_point time)
{
    return base::to_iso8601(time).substr(0, 23) + "Z";
}

} // namespace coursegate::sandbox
