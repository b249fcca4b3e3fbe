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

using texts::say;

input::error_message validate_options(const question& q)
{
    const auto right = std::ranges::count(q.options, true, &option::is_correct);
    std::set<std::string_view> seen;
    if (q.options.size() < 2)
        return error_message(say("A question needs at least two options."));
    for (const auto& o : q.options) {
        if (site::utf8_length(o.text) > max_option_length)
            return error_message(say("An option can have up to {max} characters."), max_option_length);
        if (!seen.insert(o.text).second)
            return {std::string(say("The option “{option}” appears twice.")), {{"option", o.text}}};
    }
    if (right == 0)
        return error_message(say("No option is marked as correct."));
    return {};
}

input::error_message validate_accepted_answers(const question& q)
{
    if (q.options.empty())
        return error_message(say("The correct answer is missing."));
    for (const auto& o : q.options) {
        if (site::utf8_length(o.text + o.tolerance) > max_accepted_answer_length ||
            o.text.find('\n') != o.text.npos)
            return error_message(say("A short answer must be a single line of up to {max} characters."),
                max_accepted_answer_length);
        const bool is_number =
            parse_decimal(o.text) && (o.tolerance.empty() || parse_decimal(o.tolerance).value_or(-1) >= 0);
        if (q.kind == question_kind::number && !is_number)
            return {std::string(say("“{answer}” is not a number. Use a format like 3.14 or 3.14 ± 0.01.")),
                {{"answer", o.tolerance.empty() ? o.text : o.text + " ± " + o.tolerance}}};
        for (const auto& number : {o.text, o.tolerance})
            if (auto error = ambiguous_number_error(number);
                q.kind == question_kind::number && !error.empty())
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
std::set<std::string> deduplication_key(const question& q, bool with_answers)
{
    std::set<std::string> out{"?" + q.text};
    if (with_answers && q.is_case_sensitive)
        out.insert("case");
    if (with_answers && q.has_alternatives())
        out.insert("any");
    for (const auto& o : q.options)
        if (with_answers)
            out.insert((o.is_correct ? "=" : "~") + o.text + "±" + o.tolerance);
        else if (q.is_multiple_choice())
            out.insert("~" + o.text);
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
    return {std::string(say("Does “{answer}” mean {whole} or {fraction}? Enter one of these.")),
        {{"answer", std::string(text)}, {"whole", readings[1]}, {"fraction", readings[0]}}};
}

std::string normalize_text(std::string_view text)
{
    constexpr std::size_t deepest_indentation = 40;
    std::string out;
    bool has_gap = false;
    for (const auto entered : split(text, "\n")) {
        const auto line = input::clean_text(entered);
        if (!line.empty() && !out.empty()) {
            const auto blanks = entered.substr(0, entered.find_first_not_of(" \t"));
            const auto tabs = static_cast<std::size_t>(std::ranges::count(blanks, '\t'));
            out += has_gap ? "\n\n" : "\n";
            out.append(std::min(blanks.size() + 3 * tabs, deepest_indentation), ' ');
        }
        out += line;
        has_gap = line.empty();
    }
    return out;
}

question_error validate_question(question& q)
{
    q.text = normalize_text(q.text);
    q.order = q.is_multiple_choice() ? q.order : option_order::shuffled;
    q.is_case_sensitive = q.is_case_sensitive && q.kind == question_kind::text;
    bool is_broken = input::has_invalid_bytes(q.text);
    for (auto& o : q.options) {
        o.text = normalize_text(o.text);
        o.is_correct = o.is_correct || !q.is_multiple_choice();
        o.tolerance = q.kind == question_kind::number ? input::clean_text(o.tolerance) : "";
        if (parse_decimal(o.tolerance) == 0.0)
            o.tolerance.clear();
        is_broken = is_broken || input::has_invalid_bytes(o.text);
    }
    std::erase_if(q.options, [](const option& o) { return o.text.empty(); });
    if (q.text.empty())
        return {"text", error_message(say("The question has no text."))};
    if (site::utf8_length(q.text) > max_question_length)
        return {
            "text", error_message(say("A question can have up to {max} characters."), max_question_length)};
    if (is_broken)
        return {
            "text", error_message(say("This question contains unreadable characters. Enter them again."))};
    if (q.options.size() > max_options)
        return {"options", error_message(say("A question can have up to {max} options."), max_options)};
    return {"options", q.is_multiple_choice() ? validate_options(q) : validate_accepted_answers(q)};
}

void set_accepted_answers(question& q, const std::vector<std::string>& answers)
{
    q.kind = question_kind::number;
    q.options.clear();
    for (const auto& answer : answers) {
        q.options.push_back(parse_number_with_tolerance(answer));
        if (const auto& o = q.options.back();
            !parse_decimal(o.text) || (o.tolerance.empty() && is_digit_code(o.text)))
            q.kind = question_kind::text;
    }
    if (q.kind == question_kind::text)
        for (std::size_t n = 0; n < answers.size(); ++n)
            q.options[n] = {answers[n], true};
}

option parse_number_with_tolerance(std::string_view entered)
{
    for (const std::string_view sign : {"±", "+/-", "+-"})
        if (const auto at = entered.find(sign); at != entered.npos)
            return {std::string(entered.substr(0, at)), true, std::string(entered.substr(at + sign.size()))};
    return {std::string(entered), true};
}

void mark_duplicates(std::vector<question_draft>& drafts, const std::vector<question>& present)
{
    std::map<std::set<std::string>, const question*> known;
    std::set<std::int64_t> steps;
    for (const auto& q : present) {
        known.emplace(deduplication_key(q, false), &q);
        if (q.step_id)
            steps.insert(*q.step_id);
    }
    auto count = present.size();
    for (auto& d : drafts) {
        if (!d.error.empty())
            continue;
        const auto key = deduplication_key(d.parsed, false);
        const auto same = known.find(key);
        if (d.parsed.step_id && steps.contains(*d.parsed.step_id))
            d.is_duplicate = true;
        else if (same != known.end()) {
            d.is_duplicate = deduplication_key(*same->second, true) == deduplication_key(d.parsed, true);
            if (!d.is_duplicate)
                d.error = error_message(say("This question already exists with a different correct answer."));
        }
        else if (++count > max_questions)
            d.error = error_message(say("An exam can have up to {max} questions."), max_questions);
        else
            known.emplace(key, &d.parsed);
    }
}

} // namespace coursegate::rewards
