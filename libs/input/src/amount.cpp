#include "coursegate/input/amount.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <regex>

namespace coursegate::input {

parse_result<amount> parse_amount(std::string_view text, int decimals)
{
    constexpr std::size_t max_length = 40; // std::regex recurses for each character
    static const std::regex thousands(R"([1-9]\d{0,2}[.,]\d{3})");
    static const std::regex in_groups(R"(([1-9]\d{0,2}([ '.,])\d{3}(?:\2\d{3})*)(?:(?!\2)[.,](\d+))?)");
    static const std::regex in_one(R"((\d+)(?:[.,](\d+))?)");

    const auto normalized = to_ascii_digits(normalize_ascii(text));
    parse_result<amount> out;
    const auto read = [&](std::string integer_part, const std::string& fraction, bool is_guessed) {
        std::erase_if(integer_part, [](char c) { return c < '0' || c > '9'; });
        const auto significant_decimals = fraction.find_last_not_of('0') + 1;
        // In "1500,000" the zeros may be thousands as well.
        const bool is_unclear = decimals <= 2 && fraction.size() == 3 && integer_part != "0";
        if (significant_decimals <= static_cast<std::size_t>(decimals) && !is_unclear)
            out.value =
                amount{integer_part +
                           (significant_decimals == 0 ? "" : "." + fraction.substr(0, significant_decimals)),
                    is_guessed};
    };
    std::smatch match;
    if (normalized.size() <= max_length) {
        const bool has_two_meanings = std::regex_match(normalized, thousands);
        if (has_two_meanings && decimals > 2 && normalized.find(',') != normalized.npos) {
            out.error.text = texts::msg(
                "The amount “{typed}” is ambiguous. Omit thousands separators and use a decimal point: "
                "1500 or 1.5.");
            out.error.values = {{"typed", normalized}};
            return out;
        }
        if (!(has_two_meanings && decimals > 2) && std::regex_match(normalized, match, in_groups))
            read(match[1], match[3], has_two_meanings);
        else if (std::regex_match(normalized, match, in_one))
            read(match[1], match[2], /*is_guessed=*/false);
    }
    if (!out.value) {
        out.error.text =
            texts::msg("“{typed}” is not a valid amount. Enter a number, such as 1500 or 1500.50.");
        out.error.values = {{"typed", normalized}};
    }
    return out;
}

} // namespace coursegate::input
