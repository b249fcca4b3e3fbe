// Statistics of a course: who takes it, how far students come, what they watch. Students who have left are
// not counted.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct lesson_stats
{
    std::int64_t lesson_id = 0;
    std::string title;
    std::string module_title;
    bool passable = false; // it has tasks
    bool has_video = false;
    int passed = 0;   // people
    int opened = 0;   // people whose video is unlocked
    int watched = 0;  // people who have begun to play it here
    int finished = 0; // people who have watched one of its videos to the end

    std::string name() const { return title.empty() ? std::to_string(lesson_id) : title; }
    // The video is unlocked for some people, and nobody has watched it.
    bool is_unwatched() const { return opened > 0 && watched == 0; }
};

struct course_stats
{
    int students = 0; // also buyers and guests who are not enrolled
    int enrolled = 0;
    int active = 0;                    // seen on Stepik within seven days
    std::vector<lesson_stats> lessons; // in course order, without removed lessons

    int opened() const; // videos, over all lessons
};

course_stats load_course_stats(db::transaction& tx, std::int64_t course_id);

// The grants that were confirmed between each two `bounds`.
std::vector<int> count_unlocks(
    db::transaction& tx, std::int64_t course_id, const std::vector<base::time_point>& bounds);

// How far students have come: how many passed this lesson and no later one.
struct last_passed
{
    std::int64_t lesson_id = 0; // 0: they have passed none
    int people = 0;
    // Of these:
    int inactive = 0;        // not seen on Stepik for two weeks
    int without_account = 0; // have no account here, so they cannot be messaged
    int joined_now = 0;      // enrolled at or after `period_start`
    int joined_before = 0;   // enrolled between `previous_start` and `period_start`
};
std::vector<last_passed> count_by_furthest_lesson(db::transaction& tx, std::int64_t course_id,
    base::time_point previous_start, base::time_point period_start);

// The students behind a figure.
enum class student_segment
{
    enrolled,
    active,
    passed, // a lesson
};
BOOST_DESCRIBE_ENUM(student_segment, enrolled, active, passed)

struct segment_student
{
    std::int64_t stepik_user_id = 0;
    std::optional<base::uuid> user_id{}; // nothing: no account here
    std::string email;
    std::string name;
    std::optional<base::time_point> date_joined{};
    std::optional<base::time_point> last_viewed{};
    std::optional<base::time_point> latest_passed_at{}; // of the lesson
};
// Its database columns and API response fields.
BOOST_DESCRIBE_STRUCT(
    segment_student, (), (stepik_user_id, user_id, email, name, date_joined, last_viewed, latest_passed_at))

// Ascending by Stepik id; `after` is the last id of the previous page. `lesson_id` is for `passed`.
std::vector<segment_student> list_segment_students(db::transaction& tx, std::int64_t course_id,
    student_segment segment, const std::optional<std::int64_t>& lesson_id,
    const std::optional<std::int64_t>& after, int limit);

} // namespace coursegate::web_gateway
