// Reads the questions that an author pastes or uploads, and recognises their format.
#pragma once

#include "domain/exams/moodle_gift_parser.hpp"
#include "domain/exams/question_validation.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/input/error_message.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

inline constexpr std::size_t max_pasted_lines = 10'000;

// `gift` is Moodle's GIFT.
BOOST_DEFINE_ENUM_CLASS(question_format, lines, gift, table)

struct parsed_questions
{
    question_format format{};
    std::vector<question_draft> drafts{}; // checked, but not compared with an exam
    std::string heading{};                // of a table

    // The text of the drafts that have an error, to be fixed and pasted again. Empty if there are none.
    std::string invalid_questions_text() const;
};

// An uploaded file in any encoding as UTF-8 text. A workbook or a Word document is rejected.
input::parse_result<std::string> decode_upload_to_utf8(std::string_view bytes);

// `text` is UTF-8. It is rejected as a whole if it has no question at all, far more than an exam can have, or more
// than max_pasted_lines.
input::parse_result<parsed_questions> parse_questions(
    std::string_view text, const true_false_labels& labels = {});

} // namespace coursegate::rewards
