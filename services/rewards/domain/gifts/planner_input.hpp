// The planner's input for one bot, and the dry run that pages, the API and the staff's Today page show.
#pragma once

#include "domain/gifts/purchase_planner.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards::gifts {

struct planner_input
{
    bot_snapshot snapshot;
    ledger spent;
    std::vector<rule> rules; // automatic ones first, then the oldest
    std::vector<occasion> occasions;
};

// Manual sending is a rule without limits of its own, for students who finished in the last 30 days.
inline rule manual_gift_rule(const bot_snapshot& snapshot, std::optional<std::string> gift_id = {})
{
    return {.gift_id = std::move(gift_id), .since = snapshot.now - thirty_days};
}

struct dry_run
{
    std::vector<rule> rules; // the input's, and manual_gift_rule() last
    std::vector<decision> decisions;

    // The manual gift is `gift_id`, or else the cheapest.
    explicit dry_run(const planner_input& planning, std::optional<std::string> gift_id = {})
        : rules(planning.rules)
    {
        if (const auto cheapest = cheapest_matching_gift({}, planning.snapshot.catalog); cheapest && !gift_id)
            gift_id = cheapest->gift_id;
        rules.push_back(manual_gift_rule(planning.snapshot, std::move(gift_id)));
        decisions = plan_gifts(planning.snapshot, planning.spent, rules, planning.occasions).decisions;
    }
};

} // namespace coursegate::rewards::gifts
