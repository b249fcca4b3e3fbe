// Multi-line texts that people write: a comment, a result.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::fulfilment {

inline constexpr std::size_t longest_result = 10'000; // characters
inline constexpr std::size_t longest_reason = 500;

// Cleans each line, and keeps one empty line between paragraphs. Throws `refused` naming `field` if the text
// has fewer than `least` or more than `most` characters.
std::string written_text(
    std::string_view text, const std::string& field, std::size_t most, std::size_t least = 0);

// The text's lines, trimmed, without empty lines.
std::vector<std::string> lines_in(std::string_view text);

// The whole text, or its first `most` characters and "…".
std::string beginning_of(std::string_view text, std::size_t most);

} // namespace coursegate::fulfilment
