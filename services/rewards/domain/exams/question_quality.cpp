#include "domain/exams/question_quality.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace coursegate::rewards {
namespace {

// The most frequent wrong answer, if more people gave it than a correct one.
std::string top_wrong_answer_over_correct(const question& question, question_statistics results)
{
    int threshold = question.is_multiple_choice() ? results.asked_count : results.right;
    for (const auto& option : question.options)
        if (option.is_correct && question.is_multiple_choice()) {
            threshold = std::min(threshold, results.answer_counts[option.text]);
            results.answer_counts.erase(option.text);
        }
    threshold =
        std::max(threshold, results.asked_count / 5); // one stray answer proves nothing where nobody is right
    std::string out;
    for (const auto& [text, count] : results.answer_counts)
        if (count > threshold) {
            threshold = count;
            out = text;
        }
    return out;
}

} // namespace

assessed_question assess_question(question question, question_statistics results)
{
    assessed_question out{std::move(question), std::move(results)};
    const auto& statistics = out.results;
    if (statistics.asked_count < min_sample_size)
        return out;
    out.top_wrong_answer = top_wrong_answer_over_correct(out.content, statistics);
    // Chance alone gives a correlation this far below 0 to one question in forty. Among many people a slight one
    // passes that test, and still means nothing to the author.
    const bool is_misleading =
        statistics.correlation.value_or(0) < std::min(-0.15, -2 / std::sqrt(statistics.asked_count));
    out.verdict = !out.top_wrong_answer.empty()                    ? question_quality::wrong_answer_wins
                  : is_misleading                                  ? question_quality::top_scorers_fail
                  : statistics.right * 5 <= statistics.asked_count ? question_quality::too_hard
                  : statistics.right == statistics.asked_count     ? question_quality::too_easy
                                                                   : question_quality::ok;
    return out;
}

bool has_lower_quality(const assessed_question& left, const assessed_question& right)
{
    if (!left.needs_review() || !right.needs_review())
        return left.needs_review();
    return std::pair(left.verdict, left.results.right * right.results.asked_count) <
           std::pair(right.verdict, right.results.right * left.results.asked_count);
}

} // namespace coursegate::rewards
