// Validation of text from forms and API requests, and the error that says what is wrong.
#pragma once

#include "coursegate/site/request_error.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::site {

// A validation error that pages show in the reader's language: validation_error("days", msg("…")). `args` fills the
// text's placeholders.
request_error validation_error(
    std::string field, std::string_view text, std::vector<std::pair<std::string, std::string>> args = {});

// One cleaned line; empty if nothing was typed. Throws `request_error` naming `field` if the line has more than
// `limit` characters.
std::string validate_form_line(std::string_view text, const std::string& field, std::size_t limit);

} // namespace coursegate::site
