// How a course goes: who takes it, how far people come, what they watch. Who has left it counts in none of that.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct lesson_numbers
{
    std::int64_t lesson_id = 0;
    std::string title;
    std::string module_title;
    bool passable = false; // it has tasks
    bool has_video = false;
    int passed = 0;   // people
    int opened = 0;   // people whose video is open
    int watched = 0;  // people who have begun to play it here
    int finished = 0; // people who have watched one of its videos to the end

    // The video is there for people, and nobody has looked at it.
    bool is_stuck() const { return opened > 0 && watched == 0; }
};

struct course_numbers
{
    int enrolled = 0;
    int active = 0;                      // seen on Stepik within seven days
    std::vector<lesson_numbers> lessons; // in course order, those that left the course are left out
    std::vector<int> days;               // grants confirmed, as many as there are days

    int opened() const; // videos, over all lessons
};

// `days`: where each begins, and where the last ends.
course_numbers numbers_of(
    db::transaction& tx, std::int64_t course_id, const std::vector<base::time_point>& days);

// How far people have come: how many passed this lesson, and none behind it.
struct last_passed
{
    std::int64_t lesson_id = 0; // 0: they have passed none
    int people = 0;
    int gone = 0; // of these, not seen on Stepik for two weeks
};
std::vector<last_passed> furthest_lessons(db::transaction& tx, std::int64_t course_id);

// The people behind a number.
enum class counted
{
    enrolled,
    active,
    passed, // a lesson
    gone,   // as `last_passed` counts them
};

struct counted_student
{
    std::int64_t stepik_user_id = 0;
    std::optional<base::uuid> user_id{}; // nothing: no account here
    std::string email;
    std::string name;
    std::optional<base::time_point> date_joined{};
    std::optional<base::time_point> last_viewed{};
    std::optional<base::time_point> passed_before{}; // of the lesson
};

// Ascending by Stepik id; `after` is the last of the page before. `lessons` go with `passed`, which has one, and with `gone`: the last
// ones that they have passed.
std::vector<counted_student> people_of(db::transaction& tx, std::int64_t course_id, counted which,
    const std::vector<std::int64_t>& lessons, const std::optional<std::int64_t>& after, int limit);

} // namespace coursegate::web_gateway
