// Tells a person's name from a nickname, an address or a slogan with symbols.
#pragma once

#include <string_view>

namespace coursegate::input {

// True for UTF-8 text that has a letter of any alphabet, and besides letters only their accents, blanks and the
// punctuation of names: "O‘tkir", "John Smith, Jr.", "Иванова (Петрова)".
bool is_person_name(std::string_view text);

} // namespace coursegate::input
