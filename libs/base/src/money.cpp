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
    std::string rest; // the decimal places, without trailing zeros
};

split_amount split_at_decimal_point(const money& sum)
{
    const auto one = minor_units_per_unit(sum.currency);
    const auto amount = sum.parts < 0 ? -sum.parts : sum.parts;
    split_amount out{std::to_string(amount / one), ""};
    if (one > 1) {
        out.rest = std::to_string(one + amount % one).substr(1);
        out.rest.erase(out.rest.find_last_not_of('0') + 1);
    }
    return out;
}

std::string group_thousands(const std::string& digits, std::string_view between)
{
    std::string out;
    for (std::size_t i = 0; i < digits.size(); ++i) {
        if (i > 0 && (digits.size() - i) % 3 == 0)
            out += between;
        out += digits[i];
    }
    return out;
}

// A currency with two decimal places shows both digits or none.
void pad_fraction(std::string& rest, currency denomination)
{
    if (decimals_of(denomination) == 2 && rest.size() == 1)
        rest += '0';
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
    int behind = -1; // digits behind the point; below 0: no point yet
    bool has_digit = false;
    for (const char at : text) {
        if (at == '.' && behind < 0 && has_digit) {
            behind = 0;
            continue;
        }
        if (at < '0' || at > '9' || parts > max_minor_units / 10)
            return std::nullopt;
        has_digit = true;
        if (behind >= decimals_of(denomination)) {
            if (at != '0')
                return std::nullopt;
            continue;
        }
        parts = parts * 10 + (at - '0');
        if (behind >= 0)
            ++behind;
    }
    if (!has_digit)
        return std::nullopt;
    for (int i = behind < 0 ? 0 : behind; i < decimals_of(denomination); ++i) {
        if (parts > max_minor_units / 10)
            return std::nullopt;
        parts *= 10;
    }
    return money{parts, denomination};
}

std::string to_decimal_string(const money& amount)
{
    auto [whole, rest] = split_at_decimal_point(amount);
    if (decimals_of(amount.currency) == 2)
        rest.resize(2, '0');
    return (amount.parts < 0 ? "-" : "") + whole + (rest.empty() ? "" : "." + rest);
}

std::string format_money(const money& amount, std::string_view language)
{
    auto [whole, rest] = split_at_decimal_point(amount);
    pad_fraction(rest, amount.currency);
    const std::string minus = amount.parts < 0 ? "−" : "";
    if (language != "en")
        return minus + group_thousands(whole, no_break_space) + (rest.empty() ? "" : "," + rest) +
               std::string(no_break_space) + std::string(currency_symbol(amount.currency));
    const auto number = group_thousands(whole, ",") + (rest.empty() ? "" : "." + rest);
    const bool is_in_front = amount.currency == currency::usd || amount.currency == currency::eur;
    return is_in_front
               ? minus + std::string(currency_symbol(amount.currency)) + number
               : minus + number + std::string(no_break_space) + std::string(currency_symbol(amount.currency));
}

} // namespace coursegate::base
