// Reads the planner's input from the database.
#pragma once

#include "domain/gifts/planner_input.hpp"
#include "domain/gifts/rule_cost_backtest.hpp"
#include "storage/gifts/bot_spending_access.hpp"

#include <cstdint>

namespace coursegate::rewards::gifts {

// `max_stars_per_day` is the operator's limit. A caller that buys based on the result locks the bot first.
planner_input load_planner_input(db::transaction& tx, const bot& app, std::int64_t max_stars_per_day);

// What the rule would have bought in the 30 days before the snapshot.
backtest backtest_rule(db::transaction& tx, const bot& app, const planner_input& planning, const rule& rule);

} // namespace coursegate::rewards::gifts
