// Checks, without a model, that a post's text states no fact outside its slots. Pure, for any thread.
#pragma once

#include "domain/facts/facts.hpp"

#include "coursegate/texts/phrase.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

struct text_finding
{
    // "unknown_slot", "missing_slot", "glued_slot", "too_long", "hidden", "digit", "currency", "date", "address",
    // "number" or "promise"
    std::string rule;
    std::string found;      // the word as it was read, or the slot
    texts::phrase sentence; // what is wrong and what to do; texts::in_english() says it to a model
};

struct text_check
{
    std::vector<text_finding> faults; // the text can't be approved
    std::vector<text_finding> marks;  // words that may state a fact: the approver decides
};

enum class written_by
{
    person,
    author, // a digit, a currency, a date or an address is a mark, which the author confirms
    model,  // each mark is a fault
};

// The length that check_text() holds against longest_text: in the longest language, and with a long link.
std::size_t checked_length(std::string_view text, const facts& f);

// The words of all three languages count, whatever the post's language is.
text_check check_text(std::string_view text, const facts& f, written_by writer = written_by::person);

} // namespace coursegate::publisher
