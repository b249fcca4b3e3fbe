// A student's row of Stepik's gradebook, as far as Coursegate reads it.
#pragma once

#include "coursegate/base/clock.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace coursegate::stepik {

using digest = std::array<std::uint8_t, 16>;

// One row per student. `results` points into the response it was read from and is not parsed: most rows of a sweep are
// unchanged, and the digest shows that.
struct grade_row
{
    std::int64_t user = 0;
    bool is_teacher = false;
    std::optional<base::time_point> date_joined;
    std::optional<base::time_point> last_viewed;
    std::string_view results;
    digest results_digest{};
};

// What Stepik says of one gradable step of one student. Indexed by the step's id: positions move when an
// author edits.
struct step_result
{
    std::int64_t lesson_id = 0;
    std::int64_t step_id = 0; // 0 when the entry could not be read: it counts as not passed
    bool is_passed = false;   // never derived from the score: reviewed steps are passed with 0.0
    // These two are known only in a course with a gradebook.
    bool is_in_review = false; // sent for review, and not all reviews have arrived
    int submissions = 0;
};

struct grade_results
{
    std::vector<step_result> steps; // sorted by lesson, then step; each step once
    std::optional<digest> layout; // of the set of step ids; nullopt for a student who never opened the course
    int malformed = 0;            // entries that could not be read
};

// When students can submit answers. Deadlines are not part of it: they only lower the score.
struct open_period
{
    std::optional<base::time_point> begins_at{};
    std::optional<base::time_point> closes_at{};

    bool operator==(const open_period&) const = default;
};

// Sorts the steps and merges the entries of each step into one, which is passed if any of them is.
void sort_and_merge_steps(std::vector<step_result>& steps);

// Theory (text, video) never has a result; every other block type is a task. Unknown types are tasks: taking
// a task for theory could open a lesson that nobody passed.
bool is_theory(std::string_view block);

} // namespace coursegate::stepik
