#include "coursegate/base/money.hpp"

#include "coursegate/base/enum_names.hpp"

#include <array>

namespace coursegate::base {
namespace {

constexpr std::int64_t max_minor_units = 1'000'000'000'000'000;
constexpr std::string_view no_break_space = "\u00a0";

constexpr enum_names<currency, 7> currencies{
    {{{currency::rub, "RUB"}, {currency::uah, "UAH"}, {currency::usd, "USD"}, {currency::eur, "EUR"},
        {currency::usdt, "USDT"}, {currency::ton, "TON"}, {currency::stars, "XTR"}}}};

std::string_view currency_symbol(currency denomination)
{
    switch (denomination) {
    case currency::rub:
        return "₽";
    case currency::uah:
        return "₴";
    case currency::usd:
        return "$";
    case currency::eur:
        return "€";
    case currency::stars:
        return "★"; // every font has it
    case currency::usdt:
    case currency::ton:
        break;
    }
    return currencies.name_of(denomination);
}

std::int64_t minor_units_per_unit(currency denomination)
{
    std::int64_t out = 1;
    for (int i = 0; i < decimals_of(denomination); ++i)
        out *= 10;
    return out;
}

struct split_amount
{
    std::string whole;
    std::string fraction; // the decimal places, without trailing zeros
};

split_amount split_at_decimal_point(const money& sum)
{
    const auto per_unit = minor_units_per_unit(sum.currency);
    const auto amount = sum.parts < 0 ? -sum.parts : sum.parts;
    split_amount out{std::to_string(amount / per_unit), ""};
    if (per_unit > 1) {
        out.fraction = std::to_string(per_unit + amount % per_unit).substr(1);
        out.fraction.erase(out.fraction.find_last_not_of('0') + 1);
    }
    return out;
}

std::string group_thousands(const std::string& digits, std::string_view separator)
{
    std::string out;
    for (std::size_t i = 0; i < digits.size(); ++i) {
        if (i > 0 && (digits.size() - i) % 3 == 0)
            out += separator;
        out += digits[i];
    }
    return out;
}

// A currency with two decimal places shows both digits or none.
void pad_fraction(std::string& fraction, currency denomination)
{
    if (decimals_of(denomination) == 2 && fraction.size() == 1)
        fraction += '0';
}

} // namespace

std::string_view to_string(currency denomination)
{
    return currencies.name_of(denomination);
}

std::optional<currency> parse_currency(std::string_view word)
{
    return currencies.find(word);
}

int decimals_of(currency denomination)
{
    switch (denomination) {
    case currency::stars:
        return 0;
    case currency::usdt:
        return 6;
    case currency::ton:
        return 9;
    default:
        return 2;
    }
}

std::optional<money> parse_money(std::string_view text, currency denomination)
{
    std::int64_t parts = 0;
    int decimal_digits = -1; // digits behind the point; below 0: no point yet
    bool has_digit = false;
    for (const char character : text) {
        if (character == '.' && decimal_digits < 0 && has_digit) {
            decimal_digits = 0;
            continue;
        }
        if (character < '0' || character > '9' || parts > max_minor_units / 10)
            return std::nullopt;
        has_digit = true;
        if (decimal_digits >= decimals_of(denomination)) {
            if (character != '0')
                return std::nullopt;
            continue;
        }
        parts = parts * 10 + (character - '0');
        if (decimal_digits >= 0)
            ++decimal_digits;
    }
    if (!has_digit)
        return std::nullopt;
    for (int i = decimal_digits < 0 ? 0 : decimal_digits; i < decimals_of(denomination); ++i) {
        if (parts > max_minor_units / 10)
            return std::nullopt;
        parts *= 10;
    }
    return money{parts, denomination};
}

std::string to_decimal_string(const money& amount)
{
    auto [whole, fraction] = split_at_decimal_point(amount);
    if (decimals_of(amount.currency) == 2)
        fraction.resize(2, '0');
    return (amount.parts < 0 ? "-" : "") + whole + (fraction.empty() ? "" : "." + fraction);
}

std::string format_money(const money& amount, std::string_view language)
{
    auto [whole, fraction] = split_at_decimal_point(amount);
    pad_fraction(fraction, amount.currency);
    const std::string minus = amount.parts < 0 ? "−" : "";
    if (language != "en")
        return minus + group_thousands(whole, no_break_space) + (fraction.empty() ? "" : "," + fraction) +
               std::string(no_break_space) + std::string(currency_symbol(amount.currency));
    const auto number = group_thousands(whole, ",") + (fraction.empty() ? "" : "." + fraction);
    const bool is_in_front = amount.currency == currency::usd || amount.currency == currency::eur;
    return is_in_front
               ? minus + std::string(currency_symbol(amount.currency)) + number
               : minus + number + std::string(no_break_space) + std::string(currency_symbol(amount.currency));
}

} // namespace coursegate::base
