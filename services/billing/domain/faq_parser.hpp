// Parses a seller's FAQ text, and imports the Markdown helpers of libs/site into the billing namespace.
#pragma once

#include "coursegate/site/markdown.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

using site::is_web_url;
using site::markdown_to_html;
using site::validate_markdown;

struct faq_item
{
    std::string question;
    std::string answer; // Markdown
};
// A line that ends with "?" begins a question if it is the first line or follows an empty line. Lines before
// the first question are dropped.
std::vector<faq_item> parse_faq(std::string_view text);

} // namespace coursegate::billing
