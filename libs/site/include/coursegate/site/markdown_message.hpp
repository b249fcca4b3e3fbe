// Markdown with {{placeholders}} as a message for Telegram or email. The caller parses the text, replaces the `text` of
// each placeholder, and renders it. A value is therefore never read as markup or as a placeholder. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

// A piece of a line in one style.
struct text_span
{
    std::string text{};
    std::string placeholder{}; // "price" if the span is {{price}}; code has no placeholders
    std::string url{};         // may be "{{link}}"; only a safe http or https URL is rendered as a link
    std::string language{};    // of a code block
    bool is_bold = false;
    bool is_italic = false;
    bool is_quoted = false;
    bool is_code = false;
    bool is_code_block = false; // implies `is_code`
};
using text_line = std::vector<text_span>; // empty between paragraphs

// Headings become bold lines, and the markers of lists become text.
std::vector<text_line> parse_message(std::string_view markdown);

// Splits a span at its placeholders. Use it for a line without markup, such as a subject.
text_line split_placeholders(const text_span& source);

struct rendered_message
{
    std::string html;  // Telegram's HTML; also safe in a page, in an element that preserves white space
    std::string plain; // a link's URL follows it in parentheses
};
rendered_message render_message(const std::vector<text_line>& lines);

} // namespace coursegate::site
