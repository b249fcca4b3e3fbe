// Moodle's four text formats, as the plain text of a question.
#pragma once

#include "domain/exams/question_validation.hpp"

#include <string>
#include <string_view>

namespace coursegate::rewards {

// Removes a leading [moodle], [html], [markdown] or [plain], and returns it, or else `inherited`.
std::string_view consume_text_format(std::string_view& text, std::string_view inherited = "[moodle]");

// Rejects `draft` if plain text would lose something. For `marks_emphasis`, see html_rules.
std::string moodle_to_text(
    const std::string& text, std::string_view format, bool marks_emphasis, question_draft& draft);

} // namespace coursegate::rewards
