// The polling policy: when a course is swept, and which calls to Stepik are made next.
//
// The budget has three shares. Half of it discovers students who have begun to work (discovery.hpp). A twentieth reads
// in the background whatever discovery leaves out: for the statistics, and in case a hint is missing. The rest reads
// active students one by one. Discovery and active students may use what the others leave.
// Within a share the courses take turns. A student's own request is not planned here, because it
// goes ahead of all planned calls (clients/call_priorities.hpp).
//
// All times are in seconds. tests/polling_simulation_test.cpp measures the wait that this policy gives.
#pragma once

#include "domain/discovery.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace coursegate::stepik_sync {

inline constexpr int active_seconds = 600;     // a student is active for this long after a change or a visit
inline constexpr int min_poll_seconds = 3;     // between two reads of a student
inline constexpr int idle_sweep_seconds = 300; // between two sweeps of a course where nothing happens

inline constexpr int min_round_seconds = 20; // between two reads of a lesson, or of an inactive student
// With a student's own token, checking the enrollment takes a call of its own.
inline constexpr int enrollment_check_seconds = 12 * 3600;

// The time between the starts of two sweeps. `idle_for` counts from the course's connection or from the last
// change of a student's results, whichever is later. An explicit `setting` wins.
int sweep_interval(std::optional<int> setting, double idle_for);

// The factor by which an inactive student is polled less often when the budget is tight, in a course whose sweeps do
// not read them: 1 in the first hour, 5 after a day, 13 after a week, and at most 100. It is a tenth of that for a
// student whose pass no submission will announce. With a fixed sweep interval, it multiplies that interval, up to
// idle_sweep_seconds.
double inactive_backoff(double idle_for, bool has_solved_last_task = false);

// A student who is active, or who has one of our pages open.
struct watched_student
{
    std::int64_t stepik_user_id = 0;
    double read_ago = 0;
    bool is_active = true;
    bool has_one_task_left = false;    // in the lesson that they are working on
    bool has_solved_last_task = false; // of that lesson, so no submission will announce the pass
    bool is_awaited = false;           // a request or a submission has not been followed by a successful read
};

// What a course wants to read. Calls that are already in progress are left out.
struct course_demand
{
    std::int64_t course_id = 0;
    int due_pages = 0;
    std::vector<std::int64_t> due_inactive{}; // Stepik user ids, the most overdue first
    std::vector<watched_student> watched{};
    std::vector<std::int64_t> due_lessons{}; // whose submissions are to be read, the longest unread first
    discovery_method discovery = discovery_method::pages;
    bool sweeps_in_background = false;
};

struct polling_budget
{
    double calls_per_second = 2; // lower than the setting after a 429, and 0 during its pause
    int concurrency = 2;
    int pages_in_flight = 0;
    int polls_in_flight = 0; // of single students, and of lessons

    // How many calls to plan now. They keep the budget busy until the next plan, a second later. More calls
    // would only wait in a queue, ahead of more important ones.
    int available_calls() const;
    // How many of them may read single students. The limit matters only if the rate is set very high.
    int available_polls() const;
};

// The round-robin state that one plan hands to the next. A new leader starts with the defaults.
struct polling_rotation
{
    double planned_at = 0;
    double discovery_credit = 0; // unused calls of discovery's guaranteed half
    int discovery_calls_in_a_row = 0;
    std::int64_t last_discovery_course = 0;
    std::int64_t last_watched_course = 0;
    double background_credit = 0;
    std::int64_t last_background_course = 0;
};

// A poll of one student, a poll of one lesson's submissions, or, with neither id, a page of a sweep.
struct planned_call
{
    std::int64_t course_id = 0;
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<std::int64_t> lesson_id{};

    bool is_sweep_page() const { return !stepik_user_id && !lesson_id; }
    auto operator<=>(const planned_call&) const = default;
};

struct polling_plan
{
    std::vector<planned_call> calls;
    polling_rotation rotation;
};

// Chooses up to budget.available_calls() calls. `courses` is sorted by id. `now` is from any monotonic clock.
polling_plan plan_calls(const std::vector<course_demand>& courses, const polling_budget& budget,
    const polling_rotation& rotation, double now);

// The time until a call in `courses` that `plan` does not include becomes due, at most `limit`.
double seconds_until_next_call(
    const std::vector<course_demand>& courses, const polling_plan& plan, double limit);

} // namespace coursegate::stepik_sync
