#include "coursegate/input/access_code.hpp"

#include "digits.hpp"

#include "coursegate/input/number.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::input {
namespace {

using texts::msg;

constexpr std::size_t digits_of_code = 9;
constexpr std::size_t min_code_digits = 6; // a code with more than three zeros in front is a typing error

bool has_lost_zeros(std::string_view code)
{
    return is_digits(code) && code.size() >= min_code_digits && code.size() < digits_of_code;
}

} // namespace

parse_result<std::string> parse_access_code(std::string_view text)
{
    auto out = strip_spreadsheet_format(strip_digit_separators(text));
    if (!out.value || (out.value->size() == digits_of_code && is_digits(*out.value)))
        return out;
    if (has_lost_zeros(*out.value)) {
        out.error.text =
            msg("The code has {n} digits instead of 9. Spreadsheets drop leading zeros, so restore the "
                "zero and add hyphens: 012-345-678.");
        out.error.values = {{"n", std::to_string(out.value->size())}};
    }
    else
        out.error.text = msg("A Boomstream code must have 9 digits, such as 123-456-789.");
    out.value.reset();
    return out;
}

std::string normalize_access_code(std::string_view text)
{
    const auto normalized = strip_digit_separators(text);
    auto code = strip_spreadsheet_format(normalized).value.value_or(normalized);
    if (has_lost_zeros(code))
        code.insert(0, digits_of_code - code.size(), '0');
    if (is_digits(code))
        return code;
    auto digits = normalized; // try without the surrounding text: "Code: 123-456-789."
    std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
    return digits.size() == digits_of_code ? digits : code;
}

std::string format_access_code(std::string_view digits)
{
    if (digits.size() != digits_of_code)
        return std::string(digits);
    return std::string(digits.substr(0, 3)) + "-" + std::string(digits.substr(3, 3)) + "-" +
           std::string(digits.substr(6));
}

} // namespace coursegate::input
