// Draws the questions of an attempt, and grades a student's answers. Pure functions.
#pragma once

#include "domain/exams/question.hpp"

#include "coursegate/input/error_message.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::rewards {

inline constexpr std::size_t max_answer_length = 500; // characters

// A student's answer. An empty answer clears the previous one.
struct student_answer
{
    // For the kinds `one` and `several`: indexes of the options as they were drawn, ascending.
    std::vector<std::int64_t> selected_options{};
    std::string text{}; // for the kinds `text` and `number`

    bool empty() const { return selected_options.empty() && text.empty(); }
    bool operator==(const student_answer&) const = default;
};

// The answer as it is stored. Throws request_error naming "selected_options" or "text" if the question can't have this
// answer.
student_answer validate_answer(const question& question, student_answer sent);

// What to ask a student whose answer is not a number, or is an ambiguous one such as "1,500". Empty for any other
// answer. It does not depend on the correct answer, so it gives nothing away.
input::error_message clarifying_question(const question& question, const student_answer& answer);

// `several` needs all correct options and no other. If a number still has two readings, because the time ran out,
// either counts.
bool is_correct_answer(const question& question, const student_answer& answer);

// Rounded down, so that the percent reaches a passing score exactly when the attempt is passed. `question_count` > 0.
constexpr int percent_correct(int correct_count, int question_count)
{
    return correct_count * 100 / question_count;
}
// The fewest correct answers that reach the passing score.
constexpr int correct_answers_needed(int pass_percent, int question_count)
{
    return (pass_percent * question_count + 99) / 100;
}

// Up to `limit` of the questions, in random order, with options in their `order`. The same seed gives the same draw.
std::vector<question> pick_random_questions(
    std::vector<question> all, std::size_t limit, const std::string& seed);

} // namespace coursegate::rewards
