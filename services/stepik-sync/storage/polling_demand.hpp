// Reads the input of the polling policy (domain/polling_policy.hpp) in the leader's scheduling transaction.
#pragma once

#include "coursegate/db/pool.hpp"
#include "domain/polling_policy.hpp"
#include "storage/course_row.hpp"

#include <map>
#include <set>
#include <utility>

namespace coursegate::stepik_sync {

struct polled_course
{
    course_row course;
    int sweep_interval_seconds = 0; // the interval that applies now
    bool is_sweep_due = false;
    double next_sweep_in = 0; // seconds, if a due sweep begins now; 0 while one is requested or overdue
    bool has_fixed_interval = false;
    discovery_method discovery = discovery_method::pages;
};
using polled_courses = std::map<std::int64_t, polled_course>; // by id

// The connected courses. `setting` is the daemon's explicit sweep interval in seconds; a course's own wins.
polled_courses read_polled_courses(db::transaction& tx, std::optional<int> setting);

struct planned_poll
{
    course_row course;
    std::int64_t stepik_user_id = 0;
    int sweep_interval_seconds = 0;
    double idle_for = 0; // seconds since the student's results changed, or since their first sync
    // The course relies on submissions, and none will announce this student's pass.
    bool is_unannounced = false;
    base::time_point planned_at{};
};

struct planned_lesson_poll
{
    course_row course;
    std::int64_t lesson_id = 0;
    std::int64_t step_id = 0;
    std::vector<std::int64_t> submission_ids;    // those that the last successful poll listed
    std::optional<base::time_point> listed_at{}; // when that poll was planned
    base::time_point planned_at{};
};

struct polling_demand
{
    polling_budget budget;
    std::vector<course_demand> courses; // sorted by id
    // The details needed to make each poll that `courses` lists.
    std::map<planned_call, planned_poll> students;
    std::map<planned_call, planned_lesson_poll> lessons;
};

// `configured` has the rate and the concurrency of the settings. Of each kind of student in a course, the
// result has only as many as one plan can read.
polling_demand read_polling_demand(db::transaction& tx, const polled_courses& courses,
    const polling_budget& configured, const std::set<planned_call>& calls_in_flight);

} // namespace coursegate::stepik_sync
