#include "domain/missing_students.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

constexpr int always_plausible_count = 5; // however small the course

} // namespace

bool is_absence_plausible(const absence_facts& facts)
{
    const bool is_small_share = facts.missing <= std::max(always_plausible_count, facts.enrolled / 5);
    if (facts.listed > 0 && is_small_share)
        return true;
    // The course's own count must have dropped by at least half of the missing students.
    return facts.learners && *facts.learners <= facts.enrolled - (facts.missing + 1) / 2;
}

std::chrono::seconds backoff_after_absence(
    int absences, std::chrono::seconds sweep_every, bool is_in_other_course)
{
    constexpr std::chrono::seconds day = std::chrono::hours(24);
    if (absences > (is_in_other_course ? 2 : 14))
        return 7 * day;
    // Each absence quadruples the backoff.
    const std::chrono::seconds backoff = sweep_every * (1LL << (2 * std::clamp(absences - 1, 0, 10)));
    return std::min(day, backoff);
}

} // namespace coursegate::stepik_sync
