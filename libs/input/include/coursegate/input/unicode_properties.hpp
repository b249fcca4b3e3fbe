// What Unicode says of single characters, for code that reads a text character by character.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::input {

// A byte that is not UTF-8 becomes U+FFFD.
std::u32string to_code_points(std::string_view utf8);
std::string to_utf8(std::u32string_view code_points);

std::string_view general_category(char32_t c); // "Lu", "Nd", "Sc"
bool is_letter(char32_t c);
bool is_ignorable(char32_t c); // is not drawn, whatever its category

// Turns the decimal digits of any script into 0 to 9. Arabic and Persian keyboards type their own.
std::string to_ascii_digits(std::string_view utf8);

char32_t upper_case(char32_t c);
char32_t lower_case(char32_t c);

// Lower case and without accents; styled and enclosed characters become plain ones. Empty for a character that is
// ignorable or only an accent.
std::u32string fold_letter(char32_t c);

} // namespace coursegate::input
