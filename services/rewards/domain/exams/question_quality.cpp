#include "domain/exams/question_quality.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace coursegate::rewards {
namespace {

// The most frequent wrong answer, if more people gave it than a correct one.
std::string top_wrong_answer_over_correct(const question& q, question_statistics results)
{
    int to_beat = q.is_multiple_choice() ? results.asked : results.right;
    for (const auto& o : q.options)
        if (o.is_correct && q.is_multiple_choice()) {
            to_beat = std::min(to_beat, results.chosen[o.text]);
            results.chosen.erase(o.text);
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

assessed_question assess_question(question q, question_statistics results)
{
    assessed_question out{std::move(q), std::move(results)};
    const auto& r = out.results;
    if (r.asked < min_sample_size)
        return out;
    out.top_wrong_answer = top_wrong_answer_over_correct(out.content, r);
    // Chance alone gives a correlation this far below 0 to one question in forty. Among many people a slight one
    // passes that test, and still means nothing to the author.
    const bool misleads = r.correlation.value_or(0) < std::min(-0.15, -2 / std::sqrt(r.asked));
    out.verdict = !out.top_wrong_answer.empty() ? question_quality::wrong_answer_wins
                  : misleads                    ? question_quality::top_scorers_fail
                  : r.right * 5 <= r.asked      ? question_quality::too_hard
                  : r.right == r.asked          ? question_quality::too_easy
                                                : question_quality::ok;
    return out;
}

bool has_lower_quality(const assessed_question& a, const assessed_question& b)
{
    if (!a.needs_review() || !b.needs_review())
        return a.needs_review();
    return std::pair(a.verdict, a.results.right * b.results.asked) <
           std::pair(b.verdict, b.results.right * a.results.asked);
}

} // namespace coursegate::rewards
