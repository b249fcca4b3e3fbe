// Priorities of calls to Stepik in the budget that all instances share (libs/budget).
#pragma once

#include "coursegate/budget/call_budget.hpp"

#include <string>

namespace coursegate::stepik_sync {

enum class lane
{
    sweep,     // many pages; they wait in the database, not in this process
    structure, // a dozen calls in a row, seldom
    urgent,    // a person waits: goes ahead of every sweep
};

budget::settings stepik_budget(double per_second, int at_once, std::string holder);

} // namespace coursegate::stepik_sync
