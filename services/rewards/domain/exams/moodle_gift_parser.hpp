// Reads questions in GIFT, the text format of Moodle.
#pragma once

#include "domain/exams/question_validation.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// The two options of a question that ends in {T} or {F}.
struct true_false_labels
{
    std::string true_label = "True";
    std::string false_label = "False";
};

// Names, categories, comments and feedback are excluded. An answer with a part of the points is a correct one only
// where no answer has all of them. The drafts have not been through validate_question().
std::vector<question_draft> parse_moodle_gift(std::string_view text, const true_false_labels& labels);

} // namespace coursegate::rewards
