#include "coursegate/base/money.hpp"

#include "coursegate/base/words.hpp"

#include <array>

namespace coursegate::base {
namespace {

constexpr std::int64_t most_parts = 1'000'000'000'000'000;
constexpr std::string_view hard_space = "\u00a0";

constexpr words<currency, 7> currencies{
    {{{currency::rub, "RUB"}, {currency::uah, "UAH"}, {currency::usd, "USD"}, {currency::eur, "EUR"},
        {currency::usdt, "USDT"}, {currency::ton, "TON"}, {currency::stars, "XTR"}}}};

std::string_view sign_of(currency c)
{
    switch (c) {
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
    return currencies.of(c);
}

std::int64_t parts_of_one(currency c)
{
    std::int64_t out = 1;
    for (int i = 0; i < decimals_of(c); ++i)
        out *= 10;
    return out;
}

struct split
{
    std::string whole;
    std::string rest; // the decimal places, without trailing zeros
};

split split_of(const money& m)
{
    const auto one = parts_of_one(m.currency);
    const auto amount = m.parts < 0 ? -m.parts : m.parts;
    split out{std::to_string(amount / one), ""};
    if (one > 1) {
        out.rest = std::to_string(one + amount % one).substr(1);
        out.rest.erase(out.rest.find_last_not_of('0') + 1);
    }
    return out;
}

std::string grouped(const std::string& digits, std::string_view between)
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
void fill(std::string& rest, currency c)
{
    if (decimals_of(c) == 2 && rest.size() == 1)
        rest += '0';
}

} // namespace

std::string_view to_string(currency c)
{
    return currencies.of(c);
}

std::optional<currency> parse_currency(std::string_view word)
{
    return currencies.find(word);
}

int decimals_of(currency c)
{
    switch (c) {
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

std::optional<money> parse_money(std::string_view text, currency c)
{
    std::int64_t parts = 0;
    int behind = -1; // digits behind the point; below 0: no point yet
    bool has_digit = false;
    for (const char at : text) {
        if (at == '.' && behind < 0 && has_digit) {
            behind = 0;
            continue;
        }
        if (at < '0' || at > '9' || parts > most_parts / 10)
            return std::nullopt;
        has_digit = true;
        if (behind >= decimals_of(c)) {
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
    for (int i = behind < 0 ? 0 : behind; i < decimals_of(c); ++i) {
        if (parts > most_parts / 10)
            return std::nullopt;
        parts *= 10;
    }
    return money{parts, c};
}

std::string decimal_of(const money& m)
{
    auto [whole, rest] = split_of(m);
    if (decimals_of(m.currency) == 2)
        rest.resize(2, '0');
    return (m.parts < 0 ? "-" : "") + whole + (rest.empty() ? "" : "." + rest);
}

std::string shown(const money& m, std::string_view language)
{
    auto [whole, rest] = split_of(m);
    fill(rest, m.currency);
    const std::string minus = m.parts < 0 ? "−" : "";
    if (language != "en")
        return minus + grouped(whole, hard_space) + (rest.empty() ? "" : "," + rest) +
               std::string(hard_space) + std::string(sign_of(m.currency));
    const auto number = grouped(whole, ",") + (rest.empty() ? "" : "." + rest);
    const bool is_in_front = m.currency == currency::usd || m.currency == currency::eur;
    return is_in_front ? minus + std::string(sign_of(m.currency)) + number
                       : minus + number + std::string(hard_space) + std::string(sign_of(m.currency));
}

} // namespace coursegate::base
