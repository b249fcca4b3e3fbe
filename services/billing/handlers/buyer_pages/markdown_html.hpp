// Sellers' formatted texts on a page, rendered by cmark.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::billing {

// HTML that a page may insert unescaped. Typed HTML is shown as text, a picture as its description, a link
// that is not http, https or mailto as its words. Each heading has the level `heading_level`.
std::string html_of_markdown(std::string_view text, int heading_level);

} // namespace coursegate::billing
