// Assesses the quality of a question from its answer statistics.
//
// A verdict needs the first answers of at least ten people.
#pragma once

#include "domain/exams/question.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::rewards {

inline constexpr int min_sample_size = 10; // people who were asked

// Each person counts once, with the first attempt that had the question.
struct question_statistics
{
    int asked_count = 0;
    int right = 0; // a skipped question counts as incorrect
    // Between a correct answer here and the share of other correct answers.
    std::optional<double> correlation{};
    // By an option's text, how many chose it. For typed answers, how many gave each frequent wrong one.
    std::map<std::string, int> answer_counts{};
};

// The worst first.
// API: ExamQuestionResults.verdict.
BOOST_DEFINE_ENUM_CLASS(
    question_quality, wrong_answer_wins, top_scorers_fail, too_hard, too_easy, ok, too_few_answers)

struct assessed_question
{
    question content{};
    question_statistics results{};
    question_quality verdict = question_quality::too_few_answers;
    std::string top_wrong_answer{}; // the wrong answer that wins

    bool needs_review() const { return verdict < question_quality::ok; }
};

assessed_question assess_question(question question, question_statistics results);

// The order of the author's list: bad questions by their verdict and their share of correct answers, then the others.
bool has_lower_quality(const assessed_question& left, const assessed_question& right);

} // namespace coursegate::rewards
