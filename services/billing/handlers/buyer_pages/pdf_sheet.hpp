// Draws an A4 sheet as PDF with Cairo and Pango, which wrap lines, find a font for each character and produce
// searchable text.
#pragma once

#include "coursegate/base/clock.hpp"

#include <string>
#include <utility>
#include <vector>

namespace coursegate::billing {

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

// Always one page: a text that is too long for its place ends with "…". Takes about 10 ms.
std::string pdf_of(const sheet& s);

} // namespace coursegate::billing
