#include "storage/exams/stepik_step_parser.hpp"

#include "domain/exams/html_to_text.hpp"
#include "domain/exams/option_references.hpp"
#include "domain/exams/string_utils.hpp"
#include "domain/exams/typed_answer.hpp"
#include "domain/exams/unsupported_content.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::rewards {
namespace {

using texts::msg;

// Null if `object` has no such member, or is no object.
const nlohmann::json& json_member_or_null(const nlohmann::json& object, const char* name)
{
    static const nlohmann::json none;
    const auto found = object.find(name);
    return found == object.end() ? none : *found;
}

// Stepik writes a number as a string, but takes both.
std::string json_member_text(const nlohmann::json& object, const char* name)
{
    const auto& value = json_member_or_null(object, name);
    return value.is_string() ? value.get<std::string>() : value.is_number() ? value.dump() : "";
}

// On Stepik a point or a comma always begins the fraction, also in 1,500.
std::string stepik_number(const nlohmann::json& object, const char* name)
{
    const auto text = json_member_text(object, name);
    const auto readings = number_readings(text);
    return readings.size() > 1 ? readings[0] : text;
}

// An option is right or wrong in every sample, so showing all of them matters only where they speak of each other.
bool depends_on_sample(const question& question, const nlohmann::json& sample_size)
{
    return sample_size.is_number() &&
           sample_size.get<double>() < static_cast<double>(question.options.size()) &&
           question.order != option_order::shuffled &&
           (question.order != option_order::fixed || question.has_alternatives());
}

void parse_choice_step(question_draft& draft, const nlohmann::json& source, html_rules rules)
{
    const bool is_several = json_member_or_null(source, "is_multiple_choice") == true;
    const bool is_html = json_member_or_null(source, "is_html_enabled") != false;
    draft.parsed.kind = is_several ? question_kind::several : question_kind::one;
    for (const auto& o : json_member_or_null(source, "options")) {
        const bool is_correct = json_member_or_null(o, "is_correct") == true;
        const auto text = json_member_text(o, "text");
        draft.parsed.options.push_back({is_html ? html_to_text(text, draft.error, rules) : text, is_correct});
        if (!is_html)
            draft.reject(find_unsupported_content(text));
    }
    keep_option_references(draft);
    if (depends_on_sample(draft.parsed, json_member_or_null(source, "sample_size")))
        draft.reject(error_message(msg(
            "Stepik shows only some of these options, and they refer to each other. An exam would show them all.")));
    // Of several correct options of a single choice, Stepik shows each student one. Those that are referred to stay.
    if (bool has_correct_option = false; !is_several && draft.parsed.order == option_order::shuffled)
        std::erase_if(draft.parsed.options, [&](const option& option) {
            return option.is_correct && std::exchange(has_correct_option, true);
        });
    if (json_member_or_null(source, "preserve_order") == true && draft.parsed.order == option_order::shuffled)
        draft.parsed.order = option_order::fixed;
    if (json_member_or_null(source, "is_always_correct") == true)
        draft.error = error_message(msg("This is a survey: every answer counts as correct."));
}

void parse_string_step(question_draft& draft, const nlohmann::json& source)
{
    draft.parsed.kind = question_kind::text;
    draft.parsed.options = {{json_member_text(source, "pattern"), true}};
    draft.parsed.is_case_sensitive = json_member_or_null(source, "case_sensitive") == true;
    // Every such step has a sample of a checker, which is commented out.
    const auto code = json_member_text(source, "code");
    const bool has_checker = std::ranges::any_of(split(code, "\n"), [](std::string_view line) {
        return !base::trimmed(line).empty() && !base::trimmed(line).starts_with('#');
    });
    if (has_checker)
        draft.error =
            error_message(msg("A script grades this answer on Stepik. Exams can only compare text."));
    else if (json_member_or_null(source, "is_text_disabled") == true)
        draft.error = error_message(msg("This step is answered with a file. Exams can only compare text."));
    else if (json_member_or_null(source, "use_re") == true ||
             json_member_or_null(source, "match_substring") == true)
        draft.error = error_message(
            msg("A regular expression or partial match grades this answer on Stepik. Exams require a full "
                "match."));
}

} // namespace

question_draft step_to_question_draft(std::int64_t step_id, std::string_view block)
{
    const auto step = nlohmann::json::parse(block, nullptr, false);
    const auto name = json_member_text(step, "name");
    const auto& source = json_member_or_null(step, "source");
    question_draft out;
    out.parsed.step_id = step_id;
    const auto html = json_member_text(step, "text");
    const html_rules rules{.marks_emphasis = mentions_emphasis(html)};
    out.parsed.text = html_to_text(html, out.error, rules);
    if (name == "choice")
        parse_choice_step(out, source, rules);
    else if (name == "string")
        parse_string_step(out, source);
    else if (name == "number") {
        out.parsed.kind = question_kind::number;
        for (const auto& o : json_member_or_null(source, "options"))
            out.parsed.options.push_back({stepik_number(o, "answer"), true, stepik_number(o, "max_error")});
    }
    else
        out.error = error_message(msg("Stepik did not return this step, or the step is too large."));
    out.reject(validate_question(out.parsed).message);
    return out;
}

} // namespace coursegate::rewards
