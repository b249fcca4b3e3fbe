// The words that state a fact, in English, Russian and Ukrainian.
#pragma once

#include "domain/facts/text_validation.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::publisher {

struct fact_word
{
    text_rule rule{};
    bool is_certain = false; // false: the word has a harmless use, too
    std::size_t matched = 0; // letters of the word that the list spells out; the rest is an ending
};

// `word` is folded by input::fold_letter(). Also finds words with homoglyphs of the other alphabet, or with repeated
// letters ("freeee").
std::optional<fact_word> find_fact_word(const std::u32string& word);

// Whether `letters`, in any of those spellings, is the beginning of a listed word.
bool is_fact_word_prefix(const std::u32string& letters);

} // namespace coursegate::publisher
