// Draws a sheet of A4 as PDF. Cairo and Pango do it: they break lines, find a font for each letter, and what they write can be searched.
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
    std::vector<std::pair<std::string, std::string>> rows; // what it is, and what it is here
    std::string sum;
    std::string below_sum;
    std::string foot;
    std::string language;       // "ru"
    base::time_point made_at{}; // the same sheet is the same file
};

// It is one page, whatever is in it: a text that is too long for its place ends with "…". Takes some 10 ms.
std::string pdf_of(const sheet& s);

} // namespace coursegate::billing
