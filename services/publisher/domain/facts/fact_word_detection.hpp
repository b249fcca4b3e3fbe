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

// `word` is folded by input::fold_letter(). Also finds a word that is spelled with look-alikes of the other alphabet, or is drawn out.
std::optional<fact_word> find_fact_word(const std::u32string& word);

// Whether more letters could make a listed word of `letters`, which are read in the same ways.
bool is_fact_word_prefix(const std::u32string& letters);

} // namespace coursegate::publisher
