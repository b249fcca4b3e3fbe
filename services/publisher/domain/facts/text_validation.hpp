// The rules for a post's text: strict ones for a model's draft, and few for an author. Pure, for any thread.
#pragma once

#include "domain/facts/post_facts.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/texts/phrase.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

BOOST_DEFINE_ENUM_CLASS(text_rule, unknown_slot, missing_slot, glued_slot, too_long, hidden, digit, currency,
    date, address, number, promise, empty, wrong_price, wrong_date)

// A translatable sentence with the value {found}. Without `is_certain`, what was found may be harmless.
std::string_view message_for_rule(text_rule rule, bool is_certain);

struct text_finding
{
    text_rule rule{};
    std::string found;      // the word as it was read, or the placeholder
    texts::phrase sentence; // what is wrong and what to do; texts::in_english() says it to a model
};

struct text_validation
{
    std::vector<text_finding> errors;   // the text can't be approved
    std::vector<text_finding> warnings; // words that contradict the facts: the approver decides
};

// The length that is compared with max_text_length: in the longest language, and with a long link.
std::size_t worst_case_length(std::string_view text, const post_facts& facts);

// The errors of a model's draft, which may state no fact outside its placeholders. The words of all three languages
// count, whatever the post's language is.
std::vector<text_finding> validate_model_text(std::string_view text, const post_facts& facts);

// Errors are unknown placeholders and the length. `published_at` gives "today" its meaning.
text_validation validate_author_text(
    std::string_view text, const post_facts& facts, base::time_point published_at);

} // namespace coursegate::publisher
