// Pauses that Stepik has asked of single credentials. They are stored, so that all instances obey them.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/stepik/call_gate.hpp"

namespace coursegate::stepik_sync {

struct caller_state
{
    std::chrono::milliseconds pause_left{};
    bool has_other_courses = false; // that share the budget
};

caller_state read_caller_state(db::transaction& tx, stepik::caller caller);

// Returns whether everybody must pause: other credentials are refused in another course, or no course is left unpaused.
bool pause_credentials(db::transaction& tx, stepik::caller caller, std::chrono::milliseconds duration);

// Keeps a student out of the plan for as long as Stepik refuses to refresh tokens.
void postpone_until_tokens_are_issued(db::transaction& tx, stepik::caller student);

} // namespace coursegate::stepik_sync
