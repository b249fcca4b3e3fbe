// When a lesson is passed.
//
// A lesson is passed when the student's row has at least one result of it and all its results are passed. Once passed
// it stays passed, whatever an author inserts later. A gradable step that the structure knows but the row lacks delays
// the decision only while the step is recent: Stepik may not have put it into the grades yet. One sweep later the row
// alone decides.
//
// A row may also be older than the lesson, and still list a step that the author has deleted. Then the structure
// decides: the row must show all current tasks of the lesson as passed.
//
// The score is ignored. A step that is in no row of a successful sweep is reported and not required. Nor is a
// disabled step required. A lesson whose tasks are all disabled cannot be passed, and does not count as a lesson
// without tasks; if its video needs a pass, the author is asked to enable a task or change the rule.
//
// An unpassed task waits for review if `is_review_started` is true and `is_review_taking_finished` is not; no such
// result is recorded, so the probe checks it. An accepted review is no submission, so only a sweep or a visit finds it.
// `max_submissions_count` counts only with `has_submissions_restrictions`, because it is also sent without a limit.
// These fields are ignored:
//   `is_review_giving_finished`          recorded tasks are passed without it
//   `required_section`, exam sessions    their state is told only about the token's owner
//   the course's dates, `*_source`       we assume that a section's dates include those that it inherits
//   `is_attempted`, `n_steps_attempted`  they tell neither a review from a wrong answer, nor the number of attempts
#pragma once

#include "domain/grade_row_change.hpp"

#include <map>
#include <set>

namespace coursegate::stepik_sync {

struct lesson_state
{
    bool passed = false;
    int steps_passed = 0;
    int steps_total = 0;
    std::vector<std::int64_t> missing_steps; // ids, ascending
    // The pass lies in (earliest_passed_at, latest_passed_at]; seen_at is the sync that showed it. Also set while the
    // decision is delayed.
    std::optional<base::time_point> earliest_passed_at;
    std::optional<base::time_point> latest_passed_at;
    std::optional<base::time_point> seen_at;
    bool backfill = false;
    // The missing steps with submissions, and how many each has. The counts are stored instead of "no attempts left",
    // because an author can change a limit without any row changing.
    std::vector<std::int64_t> tried_steps{};
    std::vector<std::int64_t> submission_counts{};
    std::vector<std::int64_t> steps_in_review{};       // among `tried_steps`
    std::optional<base::time_point> in_review_since{}; // since when every missing step waits for its review

    bool operator==(const lesson_state&) const = default;
};

// Gradable steps that were first seen after the last successful sweep began, by lesson.
using recent_steps = std::map<std::int64_t, std::set<std::int64_t>>;

// The current state of a lesson that may be newer than the student's row.
struct current_lesson
{
    // The lesson's current tasks; nullopt if the row lists no step that is certainly deleted.
    std::optional<std::set<std::int64_t>> tasks{};
    bool is_uncertain = false; // a listed step may be deleted or new; the next sync of the lesson decides
};
using newer_lessons = std::map<std::int64_t, current_lesson>;

struct read_context
{
    base::time_point read_at{};
    std::optional<base::time_point> previous; // when this row was read before
    std::optional<base::time_point> last_viewed;
    bool backfill = false; // the row's passes may be old: see storage/gradebook_row_writer.hpp
};

// Whether a pass is new is decided when it is stored: see upsert_lesson_rows in storage/gradebook_row_writer.cpp.
struct lesson_change
{
    std::int64_t lesson_id = 0;
    lesson_state state;
    bool has_solved_more = false; // more tasks are passed than before
    bool newly_in_review = false;
};

struct row_decision
{
    std::vector<lesson_change> changes; // lessons whose stored state differs, by lesson id
    bool undecided = false;             // decide again next sweep even if the row is unchanged
};

// `steps` is one student's row, sorted by lesson. `stored_states` has the stored states of that student, by lesson.
row_decision evaluate_lessons(const std::vector<step_result>& steps,
    const std::map<std::int64_t, lesson_state>& stored_states, const recent_steps& recent,
    const read_context& context, const newer_lessons& newer = {});

} // namespace coursegate::stepik_sync
