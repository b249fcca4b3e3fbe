// Priorities of calls to Stepik in the budget that all instances share (libs/budget).
#pragma once

#include "coursegate/budget/call_budget.hpp"
#include "coursegate/stepik/lane.hpp"

#include <string>

namespace coursegate::stepik_sync {

using stepik::lane;

budget::settings stepik_budget(double per_second, int at_once, std::string holder);

} // namespace coursegate::stepik_sync
