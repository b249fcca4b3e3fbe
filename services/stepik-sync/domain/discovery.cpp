#include "domain/discovery.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {
namespace {

// A sweep also finds new students, so a short one is worth a few more calls.
constexpr int short_sweep_pages = 10;
constexpr int max_miss_score = 6; // three misses in a row

} // namespace

discovery_method cheapest_discovery(const course_size& course)
{
    // A list with a new submission takes a second call, which names its student.
    const int submission_calls = course.lessons + course.lessons / 4;
    const bool are_submissions_cheaper =
        !course.are_submissions_suspended && submission_calls < course.students;
    const int other_calls = are_submissions_cheaper ? submission_calls : course.students;
    if (course.pages &&
        (course.has_fixed_interval || *course.pages <= std::max(other_calls, short_sweep_pages)))
        return discovery_method::pages;
    return are_submissions_cheaper ? discovery_method::submissions : discovery_method::students;
}

int next_miss_score(int score, const hint_evidence& evidence)
{
    return std::max(0, score + 2 * evidence.misses - evidence.hits);
}

std::optional<std::chrono::seconds> hint_suspension(int miss_score, const hint_evidence& latest)
{
    if (miss_score < max_miss_score)
        return std::nullopt;
    return std::chrono::minutes(latest.is_outage ? 2 : 60);
}

} // namespace coursegate::stepik_sync
