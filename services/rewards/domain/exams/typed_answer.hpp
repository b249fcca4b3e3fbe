// Parses and compares typed answers, for authors and students alike. Prices have a different parser, for which 3.142 is
// 3142.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// The numbers that `text` can mean, each written so that it has one reading. None for "1 2 3" and "7/2". One for
// "3.142", "3,14", "−1 000", "1,234.5" and "1e-3". Two for "1,500" and "1.500": first "1.5", then "1500".
std::vector<std::string> number_readings(std::string_view text);

// The value of the first reading.
std::optional<double> parse_decimal(std::string_view text);

// Compares the first readings. The tolerance includes its ends; without one, every digit counts.
bool is_same_number(std::string_view answer, std::string_view right, std::string_view tolerance);

// Ignores repeated spaces and the shapes of quotes and dashes. Together with case it ignores the dots of ё.
bool is_same_text(std::string_view answer, std::string_view right, bool is_case_sensitive);

} // namespace coursegate::rewards
