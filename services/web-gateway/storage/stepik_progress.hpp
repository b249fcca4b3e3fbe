// What stepik-sync publishes, read through its views.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/sync_estimate.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/texts/phrase.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The courses whose structure has this lesson, ascending.
std::vector<std::int64_t> courses_with_lesson(db::transaction& tx, std::int64_t lesson_id);

std::optional<trail_enrollment> enrollment_of(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id);
std::optional<trail_progress> progress_of(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id, std::int64_t lesson_id);

// When the student passed their last lesson of the course. Nothing if they have passed none.
struct last_pass
{
    base::time_point at{};
    // The lesson was passed before we first read the student: at any time until `at`.
    bool is_upper_bound = false;
};
std::optional<last_pass> last_pass_of(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id);

// Whether Stepik accepts the course's keys.
// Column: learning.course_health.token_state.
BOOST_DEFINE_ENUM_CLASS(stepik_token_state, unknown, ok, wrong_secret, refused, unreadable_key)

constexpr stepik_token_state fallback_of(stepik_token_state)
{
    return stepik_token_state::unknown;
}

// The course's Stepik sync status.
struct course_health
{
    bool ok = true;
    std::vector<texts::phrase> problems;
    stepik_token_state token_state = stepik_token_state::unknown;
    bool can_view_grades = false;
    bool has_learners_group = false;
    std::optional<base::time_point> last_good_sweep_at{};
    std::optional<base::time_point> structure_synced_at{};
    std::optional<std::string> last_error{};
    std::optional<base::time_point> checked_at{};
    // Set if progress is read with students' own tokens: the plan that includes the gradebook, or empty.
    std::optional<std::string> grade_book_plan{};
    int students = 0;
    int pages_done = 0;
    int pages_expected = 0;
};
std::map<std::int64_t, course_health> health_of_courses(db::transaction& tx);
std::optional<course_health> health_of_course(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
