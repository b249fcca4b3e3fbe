#include "coursegate/site/validation.hpp"

#include "target.hpp"

#include "domain/exams/html_to_text.hpp"
#include "domain/exams/question_import.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::rewards;

namespace {

bool can_be_stored(const std::string& text)
{
    return site::is_utf8(text) && text.find('\0') == text.npos;
}

} // namespace

// Exam questions as someone uploads them, and the HTML of a step.
void fuzz(std::string_view bytes)
{
    const auto text = decode_upload_to_utf8(bytes).value.value_or("");
    input::error_message ignored;
    must(can_be_stored(html_to_text(text, ignored)), "HTML becomes text");
    const auto found = parse_questions(text).value.value_or(parsed_questions());
    must(can_be_stored(found.invalid_questions_text()), "what stays in the field is text");
    for (const auto& draft : found.drafts) {
        must(draft.line > 0 && can_be_stored(draft.parsed.text), "a question has a line and a text");
        for (const auto& o : draft.parsed.options)
            must(can_be_stored(o.text) && can_be_stored(o.tolerance), "an option is text");
        must(!draft.error.empty() || std::any_of(draft.parsed.options.begin(), draft.parsed.options.end(),
                                         [](const option& o) { return o.is_correct; }),
            "a question that is taken has a right answer");
    }
}
