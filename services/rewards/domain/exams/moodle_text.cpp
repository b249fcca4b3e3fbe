#include "domain/exams/moodle_text.hpp"

#include "domain/exams/html_to_text.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/unsupported_content.hpp"

#include "coursegate/site/markdown.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::rewards {
namespace {

std::string moodle_markdown_to_text(std::string text, bool marks_emphasis, question_draft& draft)
{
    draft.reject(find_unsupported_content(text));
    const bool has_code = contains_any(text, {"`"});
    // Lists and quotations read well as they are, and the option "> 0" is no quotation.
    if (contains_any(text, {"`", "]("}) || std::ranges::count(text, '*') > 1) {
        try {
            const auto html =
                site::markdown_to_html(site::validate_markdown(text, "text", max_question_length), 1);
            text = html_to_text(html, draft.error, {.marks_emphasis = marks_emphasis});
        }
        catch (const site::request_error&) {
            draft.reject(
                error_message(texts::msg("The Markdown in this question is too long or too complex.")));
        }
    }
    // Moodle's Markdown allows tags, which ours has left as text. Beside code they are likely to be its subject.
    return has_code ? text
                    : html_to_text(text, draft.error, {.is_typed = true, .marks_emphasis = marks_emphasis});
}

} // namespace

std::string_view consume_text_format(std::string_view& text, std::string_view inherited)
{
    for (const std::string_view format : {"[moodle]", "[html]", "[markdown]", "[plain]"})
        if (consume_prefix(text, format))
            return format;
    return inherited;
}

std::string moodle_to_text(
    const std::string& text, std::string_view format, bool marks_emphasis, question_draft& draft)
{
    if (format == "[plain]") {
        draft.reject(find_unsupported_content(text));
        return text;
    }
    if (format == "[html]")
        return html_to_text(text, draft.error, {.marks_emphasis = marks_emphasis});
    const auto out = format == "[markdown]" ? moodle_markdown_to_text(text, marks_emphasis, draft)
                                            : html_to_text(text, draft.error,
                                                  {.is_typed = true, .marks_emphasis = marks_emphasis});
    return out.empty() ? text : out; // the option "<br>" means itself
}

} // namespace coursegate::rewards
