// Turns the HTML of a Stepik step or a Moodle export into the plain text of a question.
#pragma once

#include "coursegate/input/error_message.hpp"

#include <string>
#include <string_view>

namespace coursegate::rewards {

struct html_rules
{
    // Typed text with some tags in it, as in Moodle's default format. White space stays, and so does what only looks
    // like a tag: vector<int>.
    bool is_typed = false;
    bool marks_emphasis = false; // bold, italic and coloured text stands between asterisks
};

// Whether a question's visible text speaks of "the word in bold" or the like.
bool mentions_emphasis(std::string_view html);

// Paragraphs, list items and table rows become lines, and <pre> keeps its line breaks and indentation. x<sup>2</sup>
// becomes x^2, <u>x</u> _x_, and <s>x</s> ~~x~~. Sets `error` if plain text would lose a formula, an image or a file.
std::string html_to_text(std::string_view html, input::error_message& error, html_rules rules = {});

} // namespace coursegate::rewards
