// What people write into forms and send to the API, and how they are told what is wrong with it.
#pragma once

#include "coursegate/site/refused.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::billing {

// A "no" that pages say in the reader's language: wrong("days", say("…")). `with` fills the text's places.
site::refused wrong(
    std::string field, std::string_view text, std::vector<std::pair<std::string, std::string>> with = {});

// One line, cleaned; empty where nothing was written. Throws `refused` naming `field` where it has more than `most` characters.
std::string written_line(std::string_view text, const std::string& field, std::size_t most);
// The same of several lines: a paragraph each, without empty ones.
std::string written_text(std::string_view text, const std::string& field, std::size_t most);

} // namespace coursegate::billing
