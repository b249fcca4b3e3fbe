// Estimates a rule's cost by running the planner over the occasions and catalogs of the last 30 days.
#pragma once

#include "domain/gifts/purchase_planner.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::rewards::gifts {

// A change in a bot's catalog.
struct catalog_change : gift
{
    std::int64_t change_id = 0;
    base::time_point seen_at{};
    bool is_listed = true; // false: the gift has left the catalog
    bool is_new = false;
};

struct reason_count
{
    reason last_reason; // with the values of the last occasion that had this code
    std::int64_t occasions = 0;
};

struct backtest
{
    std::int64_t occasions = 0; // of the rule's kind and course
    std::int64_t gifts = 0;
    std::int64_t stars = 0;
    std::vector<reason_count> not_sent_gifts{}; // by code
};

// Plans each occasion at its own time, and those that got nothing again once a day. The rule's limits and the
// operator's `max_stars_per_day` apply; the balance is unlimited, and every purchase succeeds. `history` is in the
// order of time; its first catalog also stands for the time before it.
backtest run_backtest(rule rule, std::vector<occasion> occasions, const std::vector<catalog_change>& history,
    std::int64_t max_stars_per_day, base::time_point now);

} // namespace coursegate::rewards::gifts
