// How a saved card is named to its owner.
#pragma once

#include <cctype>
#include <string>

namespace coursegate::billing {

// "Visa •••• 4242" for "visa" and "4242". Empty unless there are exactly four digits, so that a full card number is
// never stored.
inline std::string card_label(std::string brand, const std::string& last_digits)
{
    if (last_digits.size() != 4)
        return {};
    if (!brand.empty())
        brand[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(brand[0])));
    return (brand.empty() || brand == "Unknown" ? "" : brand + " ") + "•••• " + last_digits;
}

} // namespace coursegate::billing
