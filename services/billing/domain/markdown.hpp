// Sellers' formatted texts: libs/site's Markdown, and the questions in a text.
#pragma once

#include "coursegate/site/markdown.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

using site::html_of_markdown;
using site::is_web_address;
using site::written_markdown;

struct question
{
    std::string asked;
    std::string answer; // Markdown
};
// A line that ends with "?" begins a question if it is the first line or follows an empty line. Lines before
// the first question are dropped.
std::vector<question> questions_in(std::string_view text);

} // namespace coursegate::billing
