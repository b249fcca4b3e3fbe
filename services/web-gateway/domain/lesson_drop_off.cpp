#include "domain/lesson_drop_off.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

std::vector<lesson_reach> reach_by_lesson(
    const std::vector<std::int64_t>& lessons, const std::map<std::int64_t, int>& by_furthest)
{
    int remaining = 0;
    for (const auto& [lesson_id, people] : by_furthest)
        remaining += people;
    std::vector<lesson_reach> out;
    for (std::size_t i = 0; i < lessons.size(); ++i) {
        const auto before = by_furthest.find(i == 0 ? 0 : lessons[i - 1]);
        out.push_back({remaining, before == by_furthest.end() ? 0 : before->second});
        remaining = out.back().went_on();
    }
    return out;
}

std::vector<std::size_t> largest_drops(const std::vector<lesson_reach>& lessons, std::size_t limit)
{
    std::vector<std::size_t> out;
    for (std::size_t i = 0; i < lessons.size(); ++i)
        if (lessons[i].stopped > 0)
            out.push_back(i);
    std::ranges::stable_sort(out, std::greater(), [&](std::size_t i) { return lessons[i].stopped; });
    out.resize(std::min(out.size(), limit));
    return out;
}

} // namespace coursegate::web_gateway
