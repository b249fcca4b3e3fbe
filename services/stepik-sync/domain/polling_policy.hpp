// The polling policy: when a course is swept, and which calls to Stepik are made next.
//
// The budget has two halves. One finds students who have begun to work: it reads the pages of due sweeps, or the
// inactive students of a course without a gradebook. The other reads active students one by one. Each half may use
// what the other leaves, and within a half the courses take turns. A student's own request is not planned here,
// because it goes ahead of all planned calls (clients/call_priorities.hpp).
//
// All times are in seconds. tests/polling_simulation_test.cpp measures the wait that this policy gives.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace coursegate::stepik_sync {

inline constexpr int active_seconds = 600;     // a student is active for this long after a change
inline constexpr int min_poll_seconds = 3;     // between two syncs of a student
inline constexpr int idle_sweep_seconds = 300; // between two sweeps of a course where nothing happens

// The time between the starts of two sweeps. `idle_for` counts from the course's connection or from the last
// change of a student's results, whichever is later. An explicit `setting` wins.
int sweep_interval(std::optional<int> setting, double idle_for);

// In a course without a gradebook, the number of sweep intervals between two syncs of an inactive student: 1 in the
// first hour, 5 after a day, 13 after a week, and at most 100.
double inactive_backoff(double idle_for);

// A student who is active, or who has one of our pages open.
struct watched_student
{
    std::int64_t stepik_user_id = 0;
    double read_ago = 0;
    bool is_active = true;
    bool has_one_task_left = false; // in the lesson that they are working on
};

// What a course wants to read. Calls that are already in progress are left out.
struct course_demand
{
    std::int64_t course_id = 0;
    int due_pages = 0;
    std::vector<std::int64_t> due_inactive{}; // Stepik user ids, the most overdue first
    std::vector<watched_student> watched{};
};

struct polling_budget
{
    double calls_per_second = 2; // lower than the setting after a 429, and 0 during its pause
    int concurrency = 2;
    int pages_in_flight = 0;
    int polls_in_flight = 0; // of single students

    // How many calls to plan now. They keep the budget busy until the next plan, a second later. More calls
    // would only wait in a queue, ahead of more important ones.
    int available_calls() const;
    // How many of them may read single students. The limit matters only if the rate is set very high.
    int available_polls() const;
};

// What one plan hands to the next. A new leader starts with the defaults.
struct polling_rotation
{
    double planned_at = 0;
    double sweep_credit = 0; // unused calls of the sweeps' guaranteed half
    int sweep_calls_in_a_row = 0;
    std::int64_t last_swept_course = 0;
    std::int64_t last_watched_course = 0;
};

struct planned_call
{
    std::int64_t course_id = 0;
    std::optional<std::int64_t> stepik_user_id{}; // empty: the sweep's next page
};

struct polling_plan
{
    std::vector<planned_call> calls;
    polling_rotation rotation;
};

// Chooses up to budget.available_calls() calls. `courses` is sorted by id. `now` is from any monotonic clock.
polling_plan plan_calls(const std::vector<course_demand>& courses, const polling_budget& budget,
    const polling_rotation& rotation, double now);

// How long after `plan` another plan would find nothing to do in `courses`, at most `limit`.
double seconds_until_next_call(
    const std::vector<course_demand>& courses, const polling_plan& plan, double limit);

} // namespace coursegate::stepik_sync
