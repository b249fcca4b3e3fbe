// Detects formulas and images in an imported question. Exams show only plain text.
#pragma once

#include "coursegate/input/error_message.hpp"

#include <string_view>

namespace coursegate::rewards {

input::error_message formula_error();
input::error_message media_error();

// The error for TeX or a Markdown image in `text`; empty if it has none. Code between backticks is skipped.
input::error_message find_unsupported_content(std::string_view text);

} // namespace coursegate::rewards
