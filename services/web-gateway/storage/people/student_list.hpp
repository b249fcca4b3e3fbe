// The list of students for staff: each student's progress, when they were last seen, and who needs help.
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

// A student's progress in the most relevant course: the course where they are stuck, else the course where
// they were last seen.
struct progress_summary
{
    std::int64_t course_id = 0;
    int passed = 0;  // lessons
    int lessons = 0; // that have tasks, or videos
    bool counts_videos = false;
    std::optional<base::time_point> last_viewed{};
    std::string stuck_at; // a lesson's title; empty: not stuck
    int steps_passed = 0; // of that lesson
    int steps_total = 0;
};

struct student_list_item
{
    std::optional<base::uuid> user_id{}; // nullopt: without an account
    std::string name;
    std::string email;
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<progress_summary> progress{}; // nullopt: in no course
    bool is_contact = true;                     // false: the reader knows only the email
    // Closed for this student, among the courses whose progress the reader sees.
    std::vector<std::int64_t> closed_courses{};
};

struct student_list_filter
{
    std::optional<std::vector<base::uuid>> among{}; // nullopt: all contacts
    std::string search{};                           // as in student_filter
    std::optional<base::uuid> before{};             // newest accounts first
    int limit = 50;
};

// `courses`: those whose progress the reader sees; needed even if `scope` is everybody. Without a search, `among` is
// one page, and people in it who are not the reader's contacts are listed by their email only.
std::vector<student_list_item> list_students(db::transaction& tx, const student_scope& scope,
    const std::vector<std::int64_t>& courses, const student_list_filter& filter);
std::vector<base::uuid> without_test_accounts(db::transaction& tx, std::vector<base::uuid> people);
// The people on Stepik's lists of these courses who have no account here, after the Stepik ID `after`.
std::vector<student_list_item> list_students_without_account(db::transaction& tx,
    const std::vector<std::int64_t>& courses, std::optional<std::int64_t> after, int limit);
// How many of those who have stopped at this lesson have no account, and so are in no audience.
int count_stopped_without_account(
    db::transaction& tx, const std::vector<std::int64_t>& courses, std::int64_t lesson_id);

// A student is "stuck" if they visited Stepik within two weeks but have submitted no lesson for a week, and "away" if
// they have not visited for two weeks. Both periods count from when the student had a lesson to solve, which
// accounts.student_waits records. Scans all students of a course and stores who is stuck, is away or has no account.
// Lists, counts and the first page read that result, so no page has to scan everybody. An advisory lock lets one
// instance do it; the others skip it.
void update_student_segments(db::transaction& tx, std::int64_t course_id);
std::vector<std::int64_t> list_course_ids(db::transaction& tx);

// `stuck` and `away` are capped at `max_segment_count`: an exact higher count is not worth the scan.
inline constexpr int max_segment_count = 100;
struct segment_counts
{
    int stuck = 0;
    int away = 0;
    int without_account = 0;
};
segment_counts count_student_segments(db::transaction& tx, const std::vector<std::int64_t>& courses);

// The students who are stuck, each with the first lesson that holds them up.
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
stuck_students find_stuck_students(db::transaction& tx, const std::vector<std::int64_t>& courses, int limit);

} // namespace coursegate::web_gateway
