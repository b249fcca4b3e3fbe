// What a model is told, and what is taken from its answer. Pure functions.
#pragma once

#include "domain/facts/facts.hpp"

#include <string>
#include <string_view>

namespace coursegate::publisher {

// All that a model learns. `description` is the subject's public one. Like `wish` and the titles it is untrusted: it
// goes out as a JSON string, and the rules judge whatever it makes the model say.
struct draft_brief
{
    facts subject;
    std::string locale, description, wish;
};

std::string text_instructions(std::string_view locale);
// Both leave out e-mail addresses, @names and phone numbers.
std::string text_request(const draft_brief& b);
std::string picture_request(const draft_brief& b);

struct read_answer
{
    std::string text;  // with slots
    std::string fault; // for the model, in English; empty: the text passes the strict rules
};
// `answer` should be {"text": …}; words or a fence around the object are ignored.
read_answer read_model_text(std::string_view answer, bool is_cut, const facts& f);

} // namespace coursegate::publisher
