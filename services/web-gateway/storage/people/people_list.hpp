// The list of students as staff looks through it: how far each one is, when they were last seen, and who needs somebody.
#pragma once

#include "storage/student_scope.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

enum class people_shown
{
    all,
    stuck,           // comes to Stepik, has begun a lesson, and has passed none for a week
    away,            // not seen on Stepik for two weeks, in no course, and one is unfinished
    without_account, // on Stepik's list of a course, and nobody here
};

// Where a student stands in the course that counts most: where they are stuck, else where they were seen last.
struct listed_pace
{
    std::int64_t course_id = 0;
    int passed = 0;  // lessons
    int lessons = 0; // that have tasks
    std::optional<base::time_point> last_viewed{};
    std::string stuck_at; // a lesson's title; empty: not stuck
    int steps_passed = 0; // of that lesson
    int steps_total = 0;
};

struct listed_person
{
    std::optional<base::uuid> user_id{}; // nothing: without an account
    std::string name;
    std::string email;
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<listed_pace> pace{}; // nothing: in no course
};

struct people_filter
{
    people_shown shown = people_shown::all;
    std::string words;                   // as student_filter has them; nothing to those without an account
    std::optional<base::uuid> before{};  // newest accounts first
    std::optional<std::int64_t> after{}; // those without an account by their number at Stepik
    int limit = 50;
};

// `courses`: those that the reader sees, also where `scope` is everybody.
std::vector<listed_person> list_people(db::transaction& tx, const student_scope& scope,
    const std::vector<std::int64_t>& courses, const people_filter& wish);

// Looks at all students of a course and notes who is stuck, stays away or has no account: lists, counts and the first page go by
// that, so that no page has to look at everybody. One instance at a time; the others leave it to that one.
void note_people_in_need(db::transaction& tx, std::int64_t course_id);
std::vector<std::int64_t> all_courses(db::transaction& tx);

// How many there are of each kind, up to `most_counted`: more are not worth a look at every one of them.
inline constexpr int most_counted = 100;
struct people_counts
{
    int stuck = 0;
    int away = 0;
    int without_account = 0;
};
people_counts count_people(db::transaction& tx, const std::vector<std::int64_t>& courses);

// Those who are stuck, each at the first lesson that keeps them.
struct stuck_student
{
    base::uuid user_id{};
    std::string email;
    std::string name;
    std::int64_t course_id = 0;
    std::int64_t module_id = 0;
    std::int64_t lesson_id = 0;
    std::string lesson_title;
    int steps_passed = 0;
    int steps_total = 0;
    base::time_point last_viewed{};
};
struct stuck_students
{
    int people = 0;                       // all of them
    std::vector<stuck_student> last_seen; // `limit` of them, the last seen first
};
stuck_students find_stuck(db::transaction& tx, const std::vector<std::int64_t>& courses, int limit);

} // namespace coursegate::web_gateway
