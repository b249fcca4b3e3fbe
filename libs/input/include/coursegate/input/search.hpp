// Searches a short list of titles in memory.
#pragma once

#include <string_view>

namespace coursegate::input {

// True if `text` contains each word of `query`, in any order. Case, punctuation and the dots of "ё" do not matter.
// A query without words matches nothing.
bool matches_search(std::string_view text, std::string_view query);

} // namespace coursegate::input
