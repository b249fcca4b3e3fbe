// An amount of one currency, as an integer number of minor units.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::base {

enum class currency
{
    rub,
    uah,
    usd,
    eur,
    usdt,
    ton,
    stars, // Telegram's
};
// "RUB", …, "XTR" for Stars: as in the database and at providers
std::string_view to_string(currency denomination);
std::optional<currency> parse_currency(std::string_view word);

// The number of decimal places: 2 for roubles, 6 for USDT, 9 for TON, 0 for Stars.
int decimals_of(currency denomination);

struct money
{
    std::int64_t parts = 0; // 150000 are 1500.00 roubles
    base::currency currency = base::currency::rub;

    bool operator==(const money&) const = default;
};

// Parses a plain decimal, as the API and providers write it: "1500", "1500.5". Nothing for any other
// text: a sign, a comma, more decimal places than the currency has, more than 10^15 parts.
std::optional<money> parse_money(std::string_view text, currency denomination);

// For providers: "1500.00", "2.6" of USDT, "250" of Stars.
std::string to_decimal_string(const money& amount);

// For people: "1 500 ₽", "1 500,50 ₽" and "€12.50" as `language` writes them, with spaces that don't break.
std::string format_money(const money& amount, std::string_view language);

} // namespace coursegate::base
