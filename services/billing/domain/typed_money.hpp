// The one reader of amounts in forms. The API and providers write plain decimals: parse_money().
#pragma once

#include "domain/money.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

struct read_amount
{
    money amount;
    bool is_guessed = false; // as in input::amount
};

// Reads what input::amount_in() reads, also with the currency's sign or name: "1 990 руб.", "$12.50". Throws `refused`
// naming `field`, also for the sign of another currency.
read_amount typed_money(std::string_view text, currency c, const std::string& field);

} // namespace coursegate::billing
