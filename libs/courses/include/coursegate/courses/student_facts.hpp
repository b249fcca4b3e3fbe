// All courses of one student with every lesson's facts, as the student's pages need them: one statement, or a few more,
// however many lessons there are.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/certificate_view.hpp"
#include "coursegate/courses/course.hpp"
#include "coursegate/courses/library.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/courses/sync_requests.hpp"
#include "coursegate/courses/unlock_history.hpp"
#include "coursegate/db/pool.hpp"

#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace coursegate::courses {

// What is known of the student in one lesson, as far as pages show it.
struct student_lesson
{
    // Holds the missing steps whose position is known, or one of them if the student has not begun the lesson. Of the
    // timestamps it holds only earliest_passed_at.
    std::optional<trail_progress> progress{};
    // For a confirmed grant only the subscription, the videos, the state, the time and the terms are filled in.
    std::vector<trail_grant> grants;
    std::vector<trail_watching> watching{}; // parts that have been begun
};

// The student's last "Refresh progress" request.
struct student_check
{
    base::uuid request_id{};
    sync_state state{}; // finished_at empty: still waiting
};

struct student_course
{
    courses::course course; // id, title, state, default_subscription and access_until
    std::optional<trail_enrollment> enrollment{};
    bool may_open_own = false;              // the student is the course's staff both on Stepik and here
    std::optional<trail_health> reading{};  // only `ok` is filled in
    std::optional<trail_health> provider{}; // read only if a grant waits for Boomstream
    std::shared_ptr<const courses::syllabus> syllabus;
    std::vector<student_lesson> lessons; // one for each lesson of the syllabus
    held_lessons held{};
    std::vector<entitlement> entitlements;
    std::optional<base::time_point> own_end{}; // as in `student_status`
    std::optional<student_check> last_check{}; // only a check of the last ten minutes
    std::optional<course_certificate> certificate{};
    std::optional<course_closure> closure{};
};

struct student_facts
{
    std::optional<std::int64_t> stepik_user_id{};
    bool has_code = false;
    std::vector<std::int64_t> courses_to_connect{}; // as in trail_student
    std::vector<std::int64_t> unchecked_courses{};  // as in trail_student
    // The courses where Stepik lists the student, or where the student has a grant, an entitlement,
    // an end of access or a closure; ascending.
    std::vector<student_course> courses;
    std::vector<library_item> home_items{};
};

// Set `without_snapshot` if `tx` gives each statement its own snapshot. The function then returns nullopt if it needs
// one snapshot for all, and the caller retries in one: a course's syllabus is not cached, or a check was requested
// recently.
std::optional<student_facts> load_student_facts(
    db::transaction& tx, const base::uuid& user_id, bool without_snapshot, bool with_home_items = false);

// The same for many students, with `without_snapshot`. Most of them need only the first statement.
std::map<base::uuid, std::optional<student_facts>> load_facts_for_students(
    db::transaction& tx, const std::vector<base::uuid>& user_ids, bool with_home_items);

// Replays the history of a course that load_student_facts() has not listed.
// `studied` needs its course and its syllabus.
void read_held_lessons(db::transaction& tx, const base::uuid& user_id, student_course& studied);

// Marks the student's grants that have no devices left.
void mark_device_limit_reached(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id,
    const std::vector<std::vector<trail_grant>*>& grants);

} // namespace coursegate::courses
