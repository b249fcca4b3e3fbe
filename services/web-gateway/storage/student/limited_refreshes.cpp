#include "storage/student/limited_refreshes.hpp"

#include "storage/accounts/stepik_tokens.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/student/recent_progress_refreshes.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Any site can make a browser follow a link, and each refresh takes a call from all courses' Stepik budget.
constexpr int max_refreshes_per_hour = 60;

} // namespace

// Checks the courses without a gradebook, whose enrollments no sweep can see. For a student who has no course yet, it
// checks all courses, so that they need not wait for a sweep.
std::map<std::int64_t, base::uuid> look_for_new_courses(
    db::transaction& tx, const actor& by, const courses::student_snapshot& view)
{
    const auto without_gradebook = courses_using_student_tokens(tx);
    std::map<std::int64_t, base::uuid> out;
    // Half of the hourly limit is reserved for clicks on lesson links.
    const int allowed =
        max_refreshes_per_hour / 2 -
        load_recent_refreshes(tx, view.student.stepik_user_id.value_or(0), /*course_id=*/0).in_last_hour;
    for (const auto& course : list_courses(tx)) {
        const bool is_known =
            std::ranges::any_of(view.courses, [&](const auto& own) { return own.course.id == course.id; });
        const bool is_worth_asking =
            view.courses.empty() || std::ranges::count(without_gradebook, course.id) > 0;
        if (std::ssize(out) < allowed && !is_known && is_worth_asking &&
            course.state == course_state::connected && !view.student.must_connect_for(course.id))
            if (const auto request_id = request_limited_refresh(tx, by, view.student, course.id))
                out.emplace(course.id, *request_id);
    }
    return out;
}

std::optional<base::uuid> request_limited_refresh(
    db::transaction& tx, const actor& by, const courses::trail_student& student, std::int64_t course_id)
{
    const auto target = find_course(tx, course_id);
    if (!student.stepik_user_id || (target && target->state == course_state::paused))
        return std::nullopt;
    const auto recent = load_recent_refreshes(tx, *student.stepik_user_id, course_id);
    if (recent.is_in_cooldown || recent.in_last_hour >= max_refreshes_per_hour)
        return std::nullopt;
    return request_student_sync(tx, by, course_id, *student.stepik_user_id, student.user_id);
}

} // namespace coursegate::web_gateway
