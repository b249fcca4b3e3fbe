#include "domain/exams/question_verdict.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace coursegate::rewards {
namespace {

// The most frequent wrong answer, if more people gave it than a right one.
std::string winning_wrong_answer(const question& q, question_results results)
{
    int to_beat = q.has_choice() ? results.asked : results.right;
    for (const auto& o : q.options)
        if (o.is_right && q.has_choice()) {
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

std::string_view to_string(question_verdict v)
{
    constexpr std::array<std::string_view, 6> names{
        "wrong_answer_wins", "best_takers_fail", "nearly_nobody_right", "everybody_right", "fine", "too_few"};
    return names.at(static_cast<std::size_t>(v));
}

judged_question judge_question(question q, question_results results)
{
    judged_question out{std::move(q), std::move(results)};
    const auto& r = out.results;
    if (r.asked < fewest_to_judge)
        return out;
    out.rival = winning_wrong_answer(out.asks, r);
    // Chance alone gives a correlation this far below 0 to one question in forty. Among many people a
    // slight one passes that test, and still tells the author nothing.
    const bool misleads = r.correlation.value_or(0) < std::min(-0.15, -2 / std::sqrt(r.asked));
    out.verdict = !out.rival.empty()       ? question_verdict::wrong_answer_wins
                  : misleads               ? question_verdict::best_takers_fail
                  : r.right * 5 <= r.asked ? question_verdict::nearly_nobody_right
                  : r.right == r.asked     ? question_verdict::everybody_right
                                           : question_verdict::fine;
    return out;
}

bool is_worse(const judged_question& a, const judged_question& b)
{
    if (!a.is_bad() || !b.is_bad())
        return a.is_bad();
    return std::pair(a.verdict, a.results.right * b.results.asked) <
           std::pair(b.verdict, b.results.right * a.results.asked);
}

} // namespace coursegate::rewards
