// Pauses after a 429, each for one set of credentials. They are stored, so that all instances obey them. The user id 0
// stands for the course's application, and the course id 0 for the application that students sign in with.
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

// Returns whether everybody must pause: another course is rate-limited too, or no course is left unpaused.
bool pause_credentials(db::transaction& tx, stepik::caller caller, std::chrono::milliseconds duration);

// Postpones a student's polls while the sign-in application is paused, because their token cannot be refreshed.
void postpone_until_tokens_are_issued(db::transaction& tx, stepik::caller student);

} // namespace coursegate::stepik_sync
