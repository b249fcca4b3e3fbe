// How many units a buyer may still use today, and from which purchase. A unit is the right to one submission.
//
// A package gives N units a day while a purchase of it runs, and at most N times the purchase's days in
// total. The day is the buyer's: it begins at midnight in the buyer's time zone, and has 23 or 25 hours when
// clocks change. A purchase that begins when another ends continues it, so that day has no second quota.
//
// Changing the time zone gains a buyer nothing. A day in which a unit was used keeps its original end, and no
// date comes twice.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

// A calendar day in the buyer's time zone.
struct buyer_day
{
    std::string date; // "2026-12-21"
    base::time_point ends_at{};
};

// The day whose units the buyer uses now. `last_used_day`: the day on which the buyer last used a unit. `today`: the
// current date in the buyer's time zone. `last_day_local_end`: when the date of `last_used_day` ends in that time zone.
buyer_day current_quota_day(base::time_point now, const std::optional<buyer_day>& last_used_day,
    const buyer_day& today, base::time_point last_day_local_end);

struct purchase
{
    base::uuid order_id{};
    base::time_point since{};
    std::optional<base::time_point> until{}; // nothing: forever
    int used_that_day = 0;                   // units used on the day in question
    int used = 0;                            // units used on all days
};

struct quota
{
    int units_per_day = 0;                     // units per day, of all running purchases
    int left = 0;                              // units left until the day ends
    std::optional<base::uuid> next_order_id{}; // the purchase that pays for the next unit: the first to end
    // When the next unit is available; nothing: now, or never.
    std::optional<base::time_point> next_submission_at{};
    std::optional<base::time_point> until{}; // when the last purchase ends; nothing: never, or there is none
    bool is_out_of_attempts = false;         // units are left, but too many were cancelled today
};

quota compute_quota(
    std::vector<purchase> bought, int submissions_per_day, base::time_point now, const buyer_day& day);

// Lowers `quota` to the attempts that the buyer has left on `day`.
quota cap_by_attempts_left(quota quota, int attempts_left, const buyer_day& day);

} // namespace coursegate::fulfilment
