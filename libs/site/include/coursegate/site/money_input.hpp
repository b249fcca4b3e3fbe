// The one reader of amounts in forms. The API and providers write plain decimals: parse_money().
#pragma once

#include "coursegate/base/money.hpp"

#include <string>
#include <string_view>

namespace coursegate::site {

struct money_input
{
    base::money amount;
    bool is_guessed = false; // as in input::amount
};

// Reads what input::parse_amount() reads, also with the currency's sign or name: "1 990 руб.", "$12.50". Throws
// `request_error` naming `field`, also for the sign of another currency.
money_input parse_money_input(std::string_view text, base::currency denomination, const std::string& field);

// Whether the price is so near 0 that it gives a product away: below about one dollar.
bool is_nominal_price(const base::money& price);

} // namespace coursegate::site
