#include "domain/daily_quota.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

namespace coursegate::fulfilment {
namespace {

constexpr auto end_of_time = base::time_point::max();

// A chain of purchases, each beginning when the previous purchase ends.
struct purchase_chain
{
    std::vector<purchase> parts;

    base::time_point since() const { return parts.front().since; }
    base::time_point until() const { return parts.back().until.value_or(end_of_time); }
    bool is_active_at(base::time_point time) const { return since() <= time && time < until(); }
};

std::vector<purchase_chain> chain_purchases(std::vector<purchase> bought)
{
    std::stable_sort(
        bought.begin(), bought.end(), [](const purchase& a, const purchase& b) { return a.since < b.since; });
    std::vector<purchase_chain> out;
    for (auto& bought_package : bought) {
        const auto before = std::find_if(out.begin(), out.end(),
            [&](const purchase_chain& chain) { return chain.until() == bought_package.since; });
        if (before == out.end())
            out.emplace_back().parts.push_back(std::move(bought_package));
        else
            before->parts.push_back(std::move(bought_package));
    }
    return out;
}

// Rounds to whole days, so that a purchase of 30 days has 30 even if clocks change.
std::int64_t length_in_days(const purchase_chain& chain)
{
    constexpr std::chrono::hours day{24};
    return std::max<std::int64_t>(1, (chain.until() - chain.since() + day / 2) / day);
}

int total_units_left(const purchase_chain& chain, int submissions_per_day)
{
    if (chain.until() == end_of_time)
        return std::numeric_limits<int>::max();
    std::int64_t units_left = length_in_days(chain) * submissions_per_day;
    for (const auto& p : chain.parts)
        units_left -= p.used;
    return static_cast<int>(std::clamp<std::int64_t>(units_left, 0, std::numeric_limits<int>::max()));
}

int daily_units_left(const purchase_chain& chain, int submissions_per_day)
{
    int units_left = submissions_per_day;
    for (const auto& p : chain.parts)
        units_left -= p.used_that_day;
    return std::clamp(units_left, 0, total_units_left(chain, submissions_per_day));
}

const purchase& purchase_at(const purchase_chain& chain, base::time_point time)
{
    return *std::find_if(chain.parts.begin(), chain.parts.end(),
        [&](const purchase& p) { return time < p.until.value_or(end_of_time); });
}

} // namespace

buyer_day current_quota_day(base::time_point now, const std::optional<buyer_day>& last_used_day,
    const buyer_day& today, base::time_point last_day_local_end)
{
    if (!last_used_day)
        return today;
    if (now < last_used_day->ends_at)
        return *last_used_day;
    if (today.date <= last_used_day->date) // the buyer moved west, where that date is not over yet
        return {last_used_day->date, last_day_local_end};
    return today;
}

quota compute_quota(
    std::vector<purchase> bought, int submissions_per_day, base::time_point now, const buyer_day& day)
{
    quota out;
    auto earliest_end = end_of_time;
    auto next_unit_at = end_of_time;
    auto latest_end = base::time_point::min();
    for (const auto& chain : chain_purchases(std::move(bought))) {
        if (chain.until() <= now)
            continue;
        latest_end = std::max(latest_end, chain.until());
        if (!chain.is_active_at(now)) {
            next_unit_at = std::min(next_unit_at, chain.since());
            continue;
        }
        out.units_per_day += submissions_per_day;
        const auto units_left = daily_units_left(chain, submissions_per_day);
        const auto& running = purchase_at(chain, now);
        const auto ends = running.until.value_or(end_of_time);
        if (units_left > 0 && (!out.next_order_id || ends < earliest_end)) {
            out.next_order_id = running.order_id;
            earliest_end = ends;
        }
        if (units_left == 0 && total_units_left(chain, submissions_per_day) > 0 &&
            day.ends_at < chain.until())
            next_unit_at = std::min(next_unit_at, day.ends_at);
        out.left += units_left;
    }
    if (!out.next_order_id && next_unit_at != end_of_time)
        out.next_submission_at = next_unit_at;
    if (latest_end != end_of_time && latest_end != base::time_point::min())
        out.until = latest_end;
    return out;
}

quota cap_by_attempts_left(quota quota, int attempts_left, const buyer_day& day)
{
    if (quota.left == 0)
        return quota;
    quota.left = std::clamp(attempts_left, 0, quota.left);
    if (quota.left == 0) {
        quota.is_out_of_attempts = true;
        quota.next_order_id.reset();
        if (!quota.until || day.ends_at < *quota.until)
            quota.next_submission_at = day.ends_at;
    }
    return quota;
}

} // namespace coursegate::fulfilment
