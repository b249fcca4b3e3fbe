// Judges a question by the answers that it got.
#pragma once

#include "domain/exams/question.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::rewards {

inline constexpr int fewest_to_judge = 10; // people who were asked

// Each person counts once, with the first sitting that had the question.
struct question_results
{
    int asked = 0;
    int right = 0;                       // no answer is a wrong one
    std::optional<double> correlation{}; // between a right answer here and the share of other right answers
    // By an option's text, how many chose it. For typed answers, how many gave each frequent wrong one.
    std::map<std::string, int> chosen{};
};

// The worst first.
enum class question_verdict
{
    wrong_answer_wins,
    best_takers_fail,
    nearly_nobody_right,
    everybody_right,
    fine,
    too_few,
};
std::string_view to_string(question_verdict v);

struct judged_question
{
    question asks{};
    question_results results{};
    question_verdict verdict = question_verdict::too_few;
    std::string rival{}; // the wrong answer that wins

    bool is_bad() const { return verdict < question_verdict::fine; }
};

judged_question judge_question(question q, question_results results);

// The order of the author's list: bad questions by their verdict and their share of right answers, then the others.
bool is_worse(const judged_question& a, const judged_question& b);

} // namespace coursegate::rewards
