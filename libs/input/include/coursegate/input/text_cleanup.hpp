// Removes the invisible characters that come along when people copy text from emails, chats, pages and spreadsheets.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace coursegate::input {

// For names, titles and reasons. Turns every kind of blank and line break into a space, removes invisible
// characters (zero width, soft hyphens, byte order marks, control characters), and trims both ends. Text that
// is not UTF-8 is returned unchanged. The joiners and selectors of emoji, flags and scripts such as Persian stay, so
// the result is for display; compare with fold_for_comparison().
std::string clean_text(std::string_view text);

// clean_text() for each line. Lines after the first keep their indentation. Several empty lines become one, except
// between ``` fences.
std::string clean_lines(std::string_view text);

// The longest beginning of at most `max_length` code points that splits no emoji, flag or accented letter.
std::string_view grapheme_prefix(std::string_view text, std::size_t max_length);

// The whole text, or such a beginning and "…": at most `max_length` code points together.
std::string shorten(std::string_view text, std::size_t max_length);

// For ASCII values: emails, numbers, codes, addresses. Like clean_text(), and also turns all dashes into a hyphen,
// quotes into an apostrophe, and full-width letters and digits into plain ones. Letters that only look like ASCII stay
// unchanged.
std::string normalize_ascii(std::string_view text);

// Like normalize_ascii(), and also removes the blanks and hyphens that group digits.
std::string strip_digit_separators(std::string_view text);

// A key for comparing titles and headings: removes the differences that people don't see or don't care about.
// Not for display.
std::string fold_for_comparison(std::string_view text);

// Like fold_for_comparison(), and also removes blanks and punctuation, which people use inconsistently. Symbols stay:
// C++ is not C#.
std::string fold_without_punctuation(std::string_view text);

} // namespace coursegate::input
