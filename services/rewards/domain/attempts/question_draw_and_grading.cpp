#include "domain/attempts/question_draw_and_grading.hpp"

#include "domain/exams/question_validation.hpp"
#include "domain/exams/typed_answer.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <random>
#include <utility>

namespace coursegate::rewards {

student_answer validate_answer(const question& question, student_answer sent)
{
    if (!question.is_multiple_choice()) {
        if (!sent.selected_options.empty())
            throw site::invalid("selected_options", "This question has no options. Send `text`.");
        sent.text = site::validate_line(sent.text, "text", max_answer_length);
        return sent;
    }
    if (!sent.text.empty())
        throw site::invalid("text", "This question has options. Send `selected_options`.");
    std::sort(sent.selected_options.begin(), sent.selected_options.end());
    sent.selected_options.erase(
        std::unique(sent.selected_options.begin(), sent.selected_options.end()), sent.selected_options.end());
    for (const auto index : sent.selected_options)
        site::validate_range(index, "selected_options", 0, std::ssize(question.options) - 1);
    if (question.kind == question_kind::one && sent.selected_options.size() > 1)
        throw site::invalid("selected_options", "This question accepts only one option.");
    return sent;
}

input::error_message clarifying_question(const question& question, const student_answer& answer)
{
    if (question.kind != question_kind::number || answer.empty())
        return {};
    if (!parse_decimal(answer.text))
        return error_message(texts::msg(
            "This is not a number. Enter one like 1500 or 0.25, without units, or clear the field."));
    return ambiguous_number_error(answer.text);
}

bool is_correct_answer(const question& question, const student_answer& answer)
{
    if (answer.empty())
        return false;
    if (question.kind == question_kind::text)
        return std::ranges::any_of(question.options, [&](const option& option) {
            return is_same_text(answer.text, option.text, question.is_case_sensitive);
        });
    if (question.kind == question_kind::number)
        return std::ranges::any_of(number_readings(answer.text), [&](const auto& reading) {
            return std::ranges::any_of(question.options,
                [&](const option& option) { return is_same_number(reading, option.text, option.tolerance); });
        });
    std::vector<std::int64_t> correct_options;
    for (std::size_t i = 0; i < question.options.size(); ++i)
        if (question.options[i].is_correct)
            correct_options.push_back(static_cast<std::int64_t>(i));
    if (question.kind == question_kind::one)
        return std::find(correct_options.begin(), correct_options.end(), answer.selected_options.front()) !=
               correct_options.end();
    return answer.selected_options == correct_options;
}

std::vector<question> pick_random_questions(
    std::vector<question> all, std::size_t limit, const std::string& seed)
{
    std::seed_seq seeds(seed.begin(), seed.end());
    std::mt19937_64 random(seeds);
    std::shuffle(all.begin(), all.end(), random);
    all.resize(std::min(limit, all.size()));
    for (auto& q : all)
        if (q.is_multiple_choice() && q.order == option_order::shuffled)
            std::shuffle(q.options.begin(), q.options.end(), random);
    return all;
}

} // namespace coursegate::rewards
