#include "coursegate/stepik/grades.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::stepik {

void sort_and_merge_steps(std::vector<step_result>& steps)
{
    // Among equal steps the passed entry sorts first, so that unique() keeps it.
    std::sort(steps.begin(), steps.end(), [](const step_result& left, const step_result& right) {
        return std::tuple(left.lesson_id, left.step_id, !left.is_passed) <
               std::tuple(right.lesson_id, right.step_id, !right.is_passed);
    });
    const auto same = [](const step_result& a, const step_result& b) {
        return a.lesson_id == b.lesson_id && a.step_id == b.step_id && a.step_id != 0;
    };
    steps.erase(std::unique(steps.begin(), steps.end(), same), steps.end());
}

bool is_theory(std::string_view block)
{
    return block == "text" || block == "video";
}

} // namespace coursegate::stepik
