// Normalizes a word that people say, type and copy, such as a promo code: "весна 5" means "ВЕСНА5".
#pragma once

#include <string>
#include <string_view>

namespace coursegate::input {

// Returns the text in capital letters of any alphabet, without blanks and invisible characters. Text that is
// not UTF-8 is returned unchanged.
std::string capitals(std::string_view text);

} // namespace coursegate::input
