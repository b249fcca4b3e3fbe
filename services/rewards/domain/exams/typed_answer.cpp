#include "domain/exams/typed_answer.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <regex>

namespace coursegate::rewards {
namespace {

std::string only_digits(std::string text)
{
    std::erase_if(text, [](char c) { return c < '0' || c > '9'; });
    return text;
}

std::string join_number(const std::string& sign, const std::string& integer_part, std::string fraction)
{
    fraction.erase(fraction.find_last_not_of('0') + 1);
    return (sign == "-" ? "-" : "") + (integer_part.empty() ? "0" : only_digits(integer_part)) +
           (fraction.empty() ? "" : "." + fraction);
}

std::optional<double> value_of_reading(const std::string& reading)
{
    double out = 0;
    const auto read = std::from_chars(reading.data(), reading.data() + reading.size(), out);
    return read.ec == std::errc() ? std::optional(out) : std::nullopt;
}

std::string significant_digits(std::string_view number)
{
    const auto reading = number_readings(number).at(0);
    return std::string(base::trimmed(only_digits(reading.substr(0, reading.find_first_of("eE"))), "0"));
}

std::u32string typed_text_key(std::string_view text, bool is_case_sensitive)
{
    constexpr std::u32string_view quotes = U"“”„«»"; // phones put these in place of "
    std::u32string out;
    for (auto character : input::to_code_points(input::normalize_ascii(text))) {
        if (!is_case_sensitive)
            character = input::upper_case(character) == U'Ё' ? U'Е' : input::upper_case(character);
        if (character == U'…')
            out += U"...";
        else if (character != U' ' || !out.ends_with(U' '))
            out += quotes.find(character) == quotes.npos ? character : U'"';
    }
    return out;
}

} // namespace

std::vector<std::string> number_readings(std::string_view text)
{
    constexpr std::size_t max_length = 200; // std::regex recurses for each character
    static const std::regex plain(R"(([+-]?) ?(?=[.,]?\d)(\d*)(?:[.,](\d*))?([eE][+-]?\d+)?)");
    static const std::regex grouped(
        R"(([+-]?) ?([1-9]\d{0,2}([ '.,])\d{3}(?:\3\d{3})*)(?:(?!\3)[.,](\d+))?)");

    const auto written = input::normalize_ascii(text);
    if (written.size() > max_length)
        return {};
    std::vector<std::string> out;
    std::smatch match;
    if (std::regex_match(written, match, plain))
        out.push_back(join_number(match[1], match[2], match[3]) + match[4].str());
    // None of the site's languages groups digits with a point, so only a needless last zero raises a doubt.
    const bool is_fraction = !out.empty() && written.find('.') != written.npos && !written.ends_with('0');
    if (!is_fraction && std::regex_match(written, match, grouped))
        out.push_back(join_number(match[1], match[2], match[4]));
    std::erase_if(out, [](const auto& reading) { return !value_of_reading(reading); });
    return out;
}

std::optional<double> parse_decimal(std::string_view text)
{
    const auto readings = number_readings(text);
    return readings.empty() ? std::nullopt : value_of_reading(readings[0]);
}

bool is_same_number(std::string_view answer, std::string_view right, std::string_view tolerance)
{
    const auto entered = parse_decimal(answer);
    const auto value = parse_decimal(right);
    if (!entered || !value)
        return false;
    const double margin = parse_decimal(tolerance).value_or(0);
    if (margin == 0) // a double can't tell 2^64 from 2^64 - 1
        return entered == value && significant_digits(answer) == significant_digits(right);
    // In binary, 3.15 is a little further than 0.01 from 3.14.
    const double rounding = 4 * std::numeric_limits<double>::epsilon() * std::max(std::abs(*value), margin);
    return std::abs(*entered - *value) <= margin + rounding;
}

bool is_same_text(std::string_view answer, std::string_view right, bool is_case_sensitive)
{
    return typed_text_key(answer, is_case_sensitive) == typed_text_key(right, is_case_sensitive);
}

} // namespace coursegate::rewards
