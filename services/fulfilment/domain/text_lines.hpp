// Texts of several lines that people write: a comment, a result.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::fulfilment {

inline constexpr std::size_t longest_result = 10'000; // characters
inline constexpr std::size_t longest_reason = 500;

// Each line cleaned, and an empty one between paragraphs kept. Throws `refused` naming `field` where it has fewer or more characters.
std::string written_text(
    std::string_view text, const std::string& field, std::size_t most, std::size_t least = 0);

// Without empty ones, and without blanks around each.
std::vector<std::string> lines_in(std::string_view text);

// The whole text, or so many characters of it and "…".
std::string beginning_of(std::string_view text, std::size_t most);

} // namespace coursegate::fulfilment
