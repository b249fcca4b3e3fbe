// Draws an A4 sheet as PDF with Cairo and Pango, which wrap lines, find a font for each character and produce
// searchable text.
#pragma once

#include "coursegate/base/clock.hpp"

#include <string>
#include <utility>
#include <vector>

namespace coursegate::pdf {

struct sheet
{
    std::string heading;
    std::string below_heading;
    std::vector<std::pair<std::string, std::string>> rows; // label and value
    std::string sum;
    std::string below_sum;
    std::string foot;
    std::string language;       // "ru"
    base::time_point made_at{}; // given, so that the same sheet gives the same file
};

// The bytes of the file. It is one page, whatever is in it: a text that is too long for its place ends with "…". Texts
// are UTF-8; a character that no installed font has is left out. Takes some 10 ms. Throws std::runtime_error when Cairo
// fails.
std::string render(const sheet& content);

} // namespace coursegate::pdf
