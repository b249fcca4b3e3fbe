// Reads questions in GIFT, the text format of Moodle.
#pragma once

#include "domain/exams/question_check.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// The two options of a question that ends in {T} or {F}.
struct truth_words
{
    std::string yes = "True";
    std::string no = "False";
};

// Names, categories, comments and feedback are left out. An answer with a part of the points is a right one only
// where no answer has all of them. The drafts have not been through check_question().
std::vector<draft> read_gift(std::string_view text, const truth_words& words);

} // namespace coursegate::rewards
