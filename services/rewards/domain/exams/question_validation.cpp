#include "domain/exams/question_validation.hpp"

#include "domain/exams/string_utils.hpp"
#include "domain/exams/typed_answer.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/csv_table_reader.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace coursegate::rewards {
namespace {

using texts::msg;

input::error_message validate_options(const question& question)
{
    const auto right = std::ranges::count(question.options, true, &option::is_correct);
    std::set<std::string_view> seen;
    if (question.options.size() < 2)
        return error_message(msg("A question needs at least two options."));
    for (const auto& option : question.options) {
        if (site::utf8_length(option.text) > max_option_length)
            return error_message(msg("An option can have up to {max} characters."), max_option_length);
        if (!seen.insert(option.text).second)
            return {std::string(msg("The option “{option}” appears twice.")), {{"option", option.text}}};
    }
    if (right == 0)
        return error_message(msg("No option is marked as correct."));
    return {};
}

input::error_message validate_accepted_answers(const question& question)
{
    if (question.options.empty())
        return error_message(msg("The correct answer is missing."));
    for (const auto& option : question.options) {
        if (site::utf8_length(option.text + option.tolerance) > max_accepted_answer_length ||
            option.text.find('\n') != option.text.npos)
            return error_message(msg("A short answer must be a single line of up to {max} characters."),
                max_accepted_answer_length);
        const bool is_number =
            parse_decimal(option.text) &&
            (option.tolerance.empty() || parse_decimal(option.tolerance).value_or(-1) >= 0);
        if (question.kind == question_kind::number && !is_number)
            return {std::string(msg("“{answer}” is not a number. Use a format like 3.14 or 3.14 ± 0.01.")),
                {{"answer",
                    option.tolerance.empty() ? option.text : option.text + " ± " + option.tolerance}}};
        for (const auto& number : {option.text, option.tolerance})
            if (auto error = ambiguous_number_error(number);
                question.kind == question_kind::number && !error.empty())
                return error;
    }
    return {};
}

// In "007" and "+380" the first character is a part of the answer, and a number would lose it.
bool is_digit_code(std::string_view text)
{
    text = base::trimmed(text);
    return text.starts_with('+') || (text.starts_with('0') && consume_digits(text).size() > 1);
}

// Equal for questions that a student can't tell apart, and with `with_answers` for those that are graded alike.
std::set<std::string> deduplication_key(const question& question, bool with_answers)
{
    std::set<std::string> out{"?" + question.text};
    if (with_answers && question.is_case_sensitive)
        out.insert("case");
    if (with_answers && question.has_alternatives())
        out.insert("any");
    for (const auto& option : question.options)
        if (with_answers)
            out.insert((option.is_correct ? "=" : "~") + option.text + "±" + option.tolerance);
        else if (question.is_multiple_choice())
            out.insert("~" + option.text);
    return out;
}

} // namespace

input::error_message error_message(std::string_view text)
{
    return {std::string(text), {}};
}

input::error_message error_message(std::string_view text, std::size_t limit)
{
    return {std::string(text), {{"max", std::to_string(limit)}}};
}

input::error_message ambiguous_number_error(std::string_view text)
{
    const auto readings = number_readings(text);
    if (readings.size() < 2)
        return {};
    return {std::string(msg("Does “{answer}” mean {whole} or {fraction}? Enter one of these.")),
        {{"answer", std::string(text)}, {"whole", readings[1]}, {"fraction", readings[0]}}};
}

std::string normalize_text(std::string_view text)
{
    constexpr std::size_t deepest_indentation = 40;
    std::string out;
    bool has_gap = false;
    for (const auto raw_line : split(text, "\n")) {
        const auto line = input::clean_text(raw_line);
        if (!line.empty() && !out.empty()) {
            const auto blanks = raw_line.substr(0, raw_line.find_first_not_of(" \t"));
            const auto tabs = static_cast<std::size_t>(std::ranges::count(blanks, '\t'));
            out += has_gap ? "\n\n" : "\n";
            // A tab counts as four spaces.
            out.append(std::min(blanks.size() + 3 * tabs, deepest_indentation), ' ');
        }
        out += line;
        has_gap = line.empty();
    }
    return out;
}

question_error validate_question(question& question)
{
    question.text = normalize_text(question.text);
    question.order = question.is_multiple_choice() ? question.order : option_order::shuffled;
    question.is_case_sensitive = question.is_case_sensitive && question.kind == question_kind::text;
    bool is_broken = input::has_invalid_bytes(question.text);
    for (auto& option : question.options) {
        option.text = normalize_text(option.text);
        option.is_correct = option.is_correct || !question.is_multiple_choice();
        option.tolerance = question.kind == question_kind::number ? input::clean_text(option.tolerance) : "";
        if (parse_decimal(option.tolerance) == 0.0)
            option.tolerance.clear();
        is_broken = is_broken || input::has_invalid_bytes(option.text);
    }
    std::erase_if(question.options, [](const option& option) { return option.text.empty(); });
    if (question.text.empty())
        return {"text", error_message(msg("The question has no text."))};
    if (site::utf8_length(question.text) > max_question_length)
        return {
            "text", error_message(msg("A question can have up to {max} characters."), max_question_length)};
    if (is_broken)
        return {
            "text", error_message(msg("This question contains unreadable characters. Enter them again."))};
    if (question.options.size() > max_options)
        return {"options", error_message(msg("A question can have up to {max} options."), max_options)};
    return {"options",
        question.is_multiple_choice() ? validate_options(question) : validate_accepted_answers(question)};
}

void set_accepted_answers(question& question, const std::vector<std::string>& answers)
{
    question.kind = question_kind::number;
    question.options.clear();
    for (const auto& answer : answers) {
        question.options.push_back(parse_number_with_tolerance(answer));
        if (const auto& o = question.options.back();
            !parse_decimal(o.text) || (o.tolerance.empty() && is_digit_code(o.text)))
            question.kind = question_kind::text;
    }
    if (question.kind == question_kind::text)
        for (std::size_t n = 0; n < answers.size(); ++n)
            question.options[n] = {answers[n], true};
}

option parse_number_with_tolerance(std::string_view text)
{
    for (const std::string_view sign : {"±", "+/-", "+-"})
        if (const auto offset = text.find(sign); offset != text.npos)
            return {
                std::string(text.substr(0, offset)), true, std::string(text.substr(offset + sign.size()))};
    return {std::string(text), true};
}

void mark_duplicates(std::vector<question_draft>& drafts, const std::vector<question>& present)
{
    std::map<std::set<std::string>, const question*> questions_by_key;
    std::set<std::int64_t> steps;
    for (const auto& question : present) {
        questions_by_key.emplace(deduplication_key(question, /*with_answers=*/false), &question);
        if (question.step_id)
            steps.insert(*question.step_id);
    }
    auto count = present.size();
    for (auto& draft : drafts) {
        if (!draft.error.empty())
            continue;
        const auto key = deduplication_key(draft.parsed, /*with_answers=*/false);
        const auto duplicate = questions_by_key.find(key);
        if (draft.parsed.step_id && steps.contains(*draft.parsed.step_id))
            draft.is_duplicate = true;
        else if (duplicate != questions_by_key.end()) {
            draft.is_duplicate = deduplication_key(*duplicate->second, /*with_answers=*/true) ==
                                 deduplication_key(draft.parsed, /*with_answers=*/true);
            if (!draft.is_duplicate)
                draft.error =
                    error_message(msg("This question already exists with a different correct answer."));
        }
        else if (++count > max_questions)
            draft.error = error_message(msg("An exam can have up to {max} questions."), max_questions);
        else
            questions_by_key.emplace(key, &draft.parsed);
    }
}

} // namespace coursegate::rewards
