#include "domain/quota.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

namespace coursegate::fulfilment {
namespace {

constexpr auto far_away = base::time_point::max();

// A chain of purchases, each beginning when the previous purchase ends.
struct run
{
    std::vector<purchase> parts;

    base::time_point since() const { return parts.front().since; }
    base::time_point until() const { return parts.back().until.value_or(far_away); }
    bool is_on(base::time_point t) const { return since() <= t && t < until(); }
};

std::vector<run> runs_of(std::vector<purchase> bought)
{
    std::stable_sort(
        bought.begin(), bought.end(), [](const purchase& a, const purchase& b) { return a.since < b.since; });
    std::vector<run> out;
    for (auto& p : bought) {
        const auto before =
            std::find_if(out.begin(), out.end(), [&](const run& r) { return r.until() == p.since; });
        if (before == out.end())
            out.emplace_back().parts.push_back(std::move(p));
        else
            before->parts.push_back(std::move(p));
    }
    return out;
}

// Rounds to whole days, so that a purchase of 30 days has 30 even if clocks change.
std::int64_t days_of(const run& r)
{
    constexpr std::chrono::hours day{24};
    return std::max<std::int64_t>(1, (r.until() - r.since() + day / 2) / day);
}

int left_in_all(const run& r, int units_a_day)
{
    if (r.until() == far_away)
        return std::numeric_limits<int>::max();
    std::int64_t left = days_of(r) * units_a_day;
    for (const auto& p : r.parts)
        left -= p.used;
    return static_cast<int>(std::clamp<std::int64_t>(left, 0, std::numeric_limits<int>::max()));
}

int left_that_day(const run& r, int units_a_day)
{
    int left = units_a_day;
    for (const auto& p : r.parts)
        left -= p.used_that_day;
    return std::clamp(left, 0, left_in_all(r, units_a_day));
}

const purchase& part_at(const run& r, base::time_point t)
{
    return *std::find_if(
        r.parts.begin(), r.parts.end(), [&](const purchase& p) { return t < p.until.value_or(far_away); });
}

} // namespace

buyer_day day_of_use(base::time_point now, const std::optional<buyer_day>& last, const buyer_day& today,
    base::time_point last_ends_here)
{
    if (!last)
        return today;
    if (now < last->ends_at)
        return *last;
    if (today.date <= last->date) // the buyer moved west, where that date is not over yet
        return {last->date, last_ends_here};
    return today;
}

quota quota_of(std::vector<purchase> bought, int units_a_day, base::time_point now, const buyer_day& day)
{
    quota out;
    auto ends_first = far_away;
    auto again = far_away;
    auto ends_last = base::time_point::min();
    for (const auto& r : runs_of(std::move(bought))) {
        if (r.until() <= now)
            continue;
        ends_last = std::max(ends_last, r.until());
        if (!r.is_on(now)) {
            again = std::min(again, r.since());
            continue;
        }
        out.a_day += units_a_day;
        const auto left = left_that_day(r, units_a_day);
        const auto& running = part_at(r, now);
        const auto ends = running.until.value_or(far_away);
        if (left > 0 && (!out.next_of || ends < ends_first)) {
            out.next_of = running.order_id;
            ends_first = ends;
        }
        if (left == 0 && left_in_all(r, units_a_day) > 0 && day.ends_at < r.until())
            again = std::min(again, day.ends_at);
        out.left += left;
    }
    if (!out.next_of && again != far_away)
        out.next_at = again;
    if (ends_last != far_away && ends_last != base::time_point::min())
        out.until = ends_last;
    return out;
}

quota within_tries(quota q, int tries_left, const buyer_day& day)
{
    if (q.left == 0)
        return q;
    q.left = std::clamp(tries_left, 0, q.left);
    if (q.left == 0) {
        q.is_out_of_tries = true;
        q.next_of.reset();
        if (!q.until || day.ends_at < *q.until)
            q.next_at = day.ends_at;
    }
    return q;
}

} // namespace coursegate::fulfilment
