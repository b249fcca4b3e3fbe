#include "domain/exams/question_quality.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace coursegate::rewards {
namespace {

// The most frequent wrong answer, if more people gave it than a correct one.
std::string top_wrong_answer_over_correct(const question& question, question_statistics results)
{
    int to_beat = question.is_multiple_choice() ? results.asked : results.right;
    for (const auto& option : question.options)
        if (option.is_correct && question.is_multiple_choice()) {
            to_beat = std::min(to_beat, results.chosen[option.text]);
            results.chosen.erase(option.text);
        }
    to_beat = std::max(to_beat, results.asked / 5); // one stray answer proves nothing where nobody is right
    std::string out;
    for (const auto& [text, count] : results.chosen)
        if (count > to_beat) {
            to_beat = count;
            out = text;
        }
    return out;
}

} // namespace

assessed_question assess_question(question question, question_statistics results)
{
    assessed_question out{std::move(question), std::move(results)};
    const auto& statistics = out.results;
    if (statistics.asked < min_sample_size)
        return out;
    out.top_wrong_answer = top_wrong_answer_over_correct(out.content, statistics);
    // Chance alone gives a correlation this far below 0 to one question in forty. Among many people a slight one
    // passes that test, and still means nothing to the author.
    const bool misleads =
        statistics.correlation.value_or(0) < std::min(-0.15, -2 / std::sqrt(statistics.asked));
    out.verdict = !out.top_wrong_answer.empty()              ? question_quality::wrong_answer_wins
                  : misleads                                 ? question_quality::top_scorers_fail
                  : statistics.right * 5 <= statistics.asked ? question_quality::too_hard
                  : statistics.right == statistics.asked     ? question_quality::too_easy
                                                             : question_quality::ok;
    return out;
}

bool has_lower_quality(const assessed_question& left, const assessed_question& right)
{
    if (!left.needs_review() || !right.needs_review())
        return left.needs_review();
    return std::pair(left.verdict, left.results.right * right.results.asked) <
           std::pair(right.verdict, right.results.right * left.results.asked);
}

} // namespace coursegate::rewards
