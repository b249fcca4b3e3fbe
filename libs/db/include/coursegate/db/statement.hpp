// A named SQL statement. Statements are constants at the top of the .cpp that uses them; the name goes to
// metrics (coursegate_db_query_seconds{query=name}) and to the slow-query log.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace coursegate::db {

// When PostgreSQL plans a statement. docs/development/decisions/0109-query-plans.md says how to choose.
struct plan_policy
{
    enum class kind
    {
        automatic, // prepared once for each connection; PostgreSQL decides whether it keeps a plan
        each_call,
        kept
    };
    kind mode = kind::automatic;
    std::uint32_t constants = 0; // bit N is set if $N is part of a kept plan
};

// For tables that go from empty to large within seconds, where a kept plan would be the one for the empty table.
inline constexpr plan_policy plan_each_call{plan_policy::kind::each_call};

// For statements that take longer to plan than to run. The planner sees the values of the listed parameters
// (1 for $1), and which parameters are null. Each combination is planned once, and its plan serves all values of
// the other parameters. List switches, limits and whatever else decides the plan; leave out keys and times.
constexpr plan_policy keep_plan(std::initializer_list<int> constants = {})
{
    plan_policy out{plan_policy::kind::kept};
    for (const int number : constants)
        out.constants |= 1U << number;
    return out;
}

// The same with all parameters listed: the plan is that of plan_each_call, and is kept for equal arguments.
inline constexpr plan_policy keep_custom_plan{plan_policy::kind::kept, ~0U};

struct statement
{
    std::string_view name; // "learning.upsert_lesson_rows"; public: dashboards use it
    std::string_view sql;  // parameters $1, $2, …
    plan_policy plan{};    // if a name is reused with different SQL, that SQL is planned on each call
};

} // namespace coursegate::db
