// Sellers' formatted texts: CommonMark, as it is typed and stored.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// The text as it is stored: cleaned lines that keep their indentation, and single empty lines between
// paragraphs. Throws `refused` naming `field` if the text has more than `most` characters, or so many brackets that it is slow to render.
std::string written_markdown(std::string_view text, const std::string& field, std::size_t most);

// Whether the whole text is one http or https address.
bool is_web_address(std::string_view text);

struct question
{
    std::string asked;
    std::string answer; // Markdown
};
// A line that ends with "?" begins a question if it is the first line or follows an empty line. Lines before
// the first question are dropped.
std::vector<question> questions_in(std::string_view text);

} // namespace coursegate::billing
