// Validation of text from forms and API requests, and the error that says what is wrong.
#pragma once

#include "coursegate/site/refused.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::site {

// A validation error that pages show in the reader's language: wrong("days", say("…")). `with` fills the
// text's placeholders.
refused wrong(
    std::string field, std::string_view text, std::vector<std::pair<std::string, std::string>> with = {});

// One cleaned line; empty if nothing was typed. Throws `refused` naming `field` if the line has more than
// `most` characters.
std::string written_line(std::string_view text, const std::string& field, std::size_t most);

} // namespace coursegate::site
