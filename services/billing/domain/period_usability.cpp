#include "domain/period_usability.hpp"

#include <algorithm>

namespace coursegate::billing {
namespace {

std::optional<hold_reason> hold_of_part(const period_part& part)
{
    if (part.is_archived)
        return hold_reason::archived;
    if (part.is_blocked)
        return hold_reason::blocked;
    if (part.is_course_ending)
        return hold_reason::course_ending;
    if (part.is_unavailable)
        return hold_reason::unavailable;
    if (part.is_replaced || part.is_covered_indefinitely)
        return hold_reason::covered;
    return std::nullopt;
}

} // namespace

period_usability evaluate_period(const std::vector<period_part>& parts)
{
    std::vector<hold_reason> holds;
    std::vector<base::time_point> starts;
    for (const auto& part : parts)
        if (const auto hold = hold_of_part(part))
            holds.push_back(*hold);
        else
            starts.push_back(part.covered_until.value_or(base::time_point{}));
    if (!starts.empty())
        return {.usable_from = std::ranges::min(starts)};
    if (holds.empty())
        return {.hold = hold_reason::unavailable};
    return {.is_replaced = std::ranges::all_of(parts, &period_part::is_replaced),
        .hold = std::ranges::min(holds)};
}

} // namespace coursegate::billing
