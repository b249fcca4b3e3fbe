#include "coursegate/input/number.hpp"

#include "digits.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <charconv>

namespace coursegate::input {
namespace {

using texts::msg;

bool is_zeros(std::string_view text)
{
    return text.find_first_not_of('0') == text.npos;
}

// 900,000,777 and 900 000 777 and 900'000'777.
std::string strip_thousands_separators(const std::string& text)
{
    std::string out;
    char mark = 0;
    std::size_t group_length = 0; // digits behind the last mark
    for (const char c : text) {
        if (is_digit(c)) {
            out += c;
            ++group_length;
            continue;
        }
        const bool is_next =
            mark == 0 ? group_length >= 1 && group_length <= 3 : c == mark && group_length == 3;
        if (!is_next || std::string_view(", '").find(c) == std::string_view::npos)
            return text;
        mark = c;
        group_length = 0;
    }
    return mark == 0 || group_length == 3 ? out : text;
}

// Expands "9.00000777E+08" to its digits, if all of them are present. Empty for text in another format.
parse_result<std::string> expand_exponent(const std::string& text)
{
    parse_result<std::string> out;
    const auto exponent_at = std::min(text.find_first_of("eE"), text.size());
    const auto mantissa = std::string_view(text).substr(0, exponent_at);
    const auto point = std::min(mantissa.find_first_of(".,"), mantissa.size());
    const auto integer_part = mantissa.substr(0, point);
    const auto fraction = mantissa.substr(std::min(point + 1, mantissa.size()));
    if (!is_digits(integer_part) || (point < mantissa.size() && !is_digits(fraction)))
        return out;
    std::size_t exponent = 0;
    if (exponent_at < text.size()) {
        const auto first =
            text.data() + exponent_at + (text.find('+', exponent_at) == exponent_at + 1 ? 2 : 1);
        const auto read = std::from_chars(first, text.data() + text.size(), exponent);
        if (read.ec != std::errc() || read.ptr != text.data() + text.size())
            return out;
    }
    if (exponent > fraction.size())
        out.error.text =
            msg("The spreadsheet rounded this number and dropped digits. Format the column as text and "
                "copy the numbers again.");
    else if (is_zeros(fraction.substr(exponent)))
        out.value = std::string(integer_part) + std::string(fraction.substr(0, exponent));
    return out;
}

} // namespace

parse_result<std::string> strip_spreadsheet_format(std::string_view text)
{
    auto normalized = to_ascii_digits(normalize_ascii(text));
    if (normalized.starts_with('\'')) // the prefix that marks text in a spreadsheet
        normalized.erase(0, 1);
    auto out = expand_exponent(normalized);
    if (!out.value && out.error.empty())
        out.value = std::move(normalized);
    return out;
}

parse_result<std::int64_t> parse_integer(std::string_view text)
{
    parse_result<std::int64_t> out;
    auto normalized = normalize_ascii(text);
    const bool is_negative = normalized.starts_with('-');
    if (is_negative)
        normalized.erase(0, 1);
    const auto digits = strip_spreadsheet_format(strip_thousands_separators(normalized));
    out.error = digits.error;
    if (!digits.value)
        return out;
    const auto signed_digits = (is_negative ? "-" : "") + *digits.value;
    std::int64_t number = 0;
    const auto read =
        std::from_chars(signed_digits.data(), signed_digits.data() + signed_digits.size(), number);
    if (read.ec == std::errc() && read.ptr == signed_digits.data() + signed_digits.size())
        out.value = number;
    else
        out.error.text = msg("Enter a whole number.");
    return out;
}

} // namespace coursegate::input
