// Finds options that speak of other options, such as "Both A and B". Shuffling would change their meaning.
#pragma once

#include "domain/exams/question_validation.hpp"

#include <string>
#include <vector>

namespace coursegate::rewards {

// The order that keeps the meaning of `question`. `declared_order` is how its source labels the options, or `fixed`.
// Two letters are recognised in any language, and words such as "above" in English, Russian and Ukrainian.
option_order detect_option_order(const question& question, option_order declared_order = option_order::fixed);

// Sets the draft's order, or its error if labels matter and one is skipped. `labels` are those of the source, in lower
// case.
void keep_option_references(question_draft& draft, const std::vector<std::string>& labels = {});

} // namespace coursegate::rewards
