// Builds prompts for the model and parses its output. Pure functions.
#pragma once

#include "domain/facts/post_facts.hpp"

#include <string>
#include <string_view>

namespace coursegate::publisher {

// All data sent to the model. `description` is the subject's public one. Like `prompt` and the titles it is untrusted:
// it is sent as a JSON string, and validation checks whatever it makes the model say.
struct draft_input
{
    post_facts subject;
    std::string locale, description, prompt;
};

std::string system_prompt(std::string_view locale);
// Both leave out email addresses, @names and phone numbers.
std::string build_text_prompt(const draft_input& input);
std::string build_image_prompt(const draft_input& input);

struct parsed_draft
{
    std::string text;  // with placeholders
    std::string error; // for the model, in English; empty: the text passes the strict rules
};
// `model_output` should be {"text": …}; words or a fence around the object are ignored.
parsed_draft parse_model_text(std::string_view model_output, bool is_truncated, const post_facts& facts);

} // namespace coursegate::publisher
