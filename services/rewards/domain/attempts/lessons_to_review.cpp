#include "domain/attempts/lessons_to_review.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::rewards {
namespace {

constexpr int min_topic_questions = 2;
constexpr std::size_t max_review_topics = 3;

struct review_topic
{
    std::size_t position = 0;
    int asked = 0;
    int missed = 0;
    std::vector<lesson_result> lessons{};
};

std::vector<review_topic> group_into_topics(const std::vector<lesson_result>& results)
{
    int remaining = 0;
    for (const auto& r : results)
        remaining += r.asked;
    std::vector<review_topic> out(1);
    for (const auto& result : results) {
        if (std::min(out.back().asked, remaining) >= min_topic_questions)
            out.push_back({out.size()});
        remaining -= result.asked;
        out.back().asked += result.asked;
        out.back().missed += result.missed;
        if (result.lesson_id != 0)
            out.back().lessons.push_back(result);
    }
    return out;
}

} // namespace

std::vector<lesson_result> choose_lessons_to_review(const std::vector<lesson_result>& results)
{
    auto topics = group_into_topics(results);
    std::erase_if(topics, [](const review_topic& t) { return t.missed == 0 || t.lessons.empty(); });
    std::ranges::sort(topics, {}, [](const review_topic& t) { return std::pair(-t.missed, t.position); });
    topics.resize(std::min(topics.size(), max_review_topics));
    std::ranges::sort(topics, {}, &review_topic::position);
    std::vector<lesson_result> out;
    for (const auto& t : topics)
        out.insert(out.end(), t.lessons.begin(), t.lessons.end());
    return out;
}

} // namespace coursegate::rewards
