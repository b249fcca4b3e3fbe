// Authors' formatted texts: the Markdown dialect of every editor (README.md, "Markdown"). Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace coursegate::site {

// The text as it is stored: cleaned lines that keep their indentation, and single empty lines between paragraphs.
// Throws `request_error` naming `field` if the text has more than `limit` characters, or so many brackets that it is
// slow to render.
std::string validate_markdown(std::string_view text, const std::string& field, std::size_t limit);

// HTML that a page may insert unescaped. Typed HTML is shown as text, an image as its description, a link that is not
// http, https or mailto as its text. Each heading has the level `heading_level`.
std::string markdown_to_html(std::string_view text, int heading_level);

// The text without markup. A link's URL follows it in parentheses.
std::string markdown_to_text(std::string_view text);

// Whether the whole text is one http or https URL.
bool is_web_url(std::string_view text);

} // namespace coursegate::site
