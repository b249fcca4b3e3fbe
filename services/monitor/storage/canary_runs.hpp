// monitor.canary_runs: the canary's runs, and how far each has come.
//
// Each step is one transaction, including its events. A crash between two steps leaves an unfinished run: its lesson
// closes by itself after ten minutes (v_entitlements), and the next run can begin three minutes after this run began.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::monitor {

struct canary_run
{
    base::uuid run_id{};
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::optional<std::int64_t> lesson_id{}; // the lesson to open; nullopt: none in this run
};

// Requests the student's progress from Stepik, in the course whose turn it is. Returns nullopt if there is no such
// student, none of their courses is connected, or another run is under way.
std::optional<canary_run> start_canary_run(
    db::transaction& tx, const std::string& email, std::chrono::seconds unlock_interval);
// True if the canary can't run: there is no such account, or it is in no course here.
bool is_canary_missing(db::transaction& tx, const std::string& email);
void unlock_canary_lesson(db::transaction& tx, const canary_run& run);
// Does nothing if the lesson is not unlocked.
void lock_canary_lesson(db::transaction& tx, const canary_run& run);
// Also closes the lesson if it is still open.
void finish_canary_run(
    db::transaction& tx, const canary_run& run, const std::string& component, const std::string& detail);

// The state of a requested step.
struct step_status
{
    bool is_done = false;
    bool is_taken = false;       // the responsible daemon has begun
    bool daemon_is_here = false; // that daemon has connections to the database
    bool is_unsent = false;      // our event is still in the outbox
    std::string problem;         // set if the step is done but failed
};
step_status sync_step_status(db::transaction& tx, const canary_run& run);
step_status unlock_step_status(db::transaction& tx, const canary_run& run);
step_status lock_step_status(db::transaction& tx, const canary_run& run);
// Whether Boomstream answers any course.
step_status boomstream_step_status(db::transaction& tx, const canary_run& run);

struct canary_result
{
    std::string component; // the broken component; empty: none
    std::string detail;
    base::time_point ended_at{};
    double seconds = 0;
};
std::optional<canary_result> find_last_canary_result(db::transaction& tx);

} // namespace coursegate::monitor
