// Refreshes of progress that a student causes without asking for them, within a limit for each student.
#pragma once

#include "storage/work_requests.hpp"

#include "coursegate/courses/student_snapshot.hpp"

namespace coursegate::web_gateway {

// Requests a sync of the student in this course, whether or not they are known to be enrolled. Nullopt if the limit is
// reached, the course is paused, or the student has no Stepik account.
std::optional<base::uuid> request_limited_refresh(
    db::transaction& tx, const actor& by, const courses::trail_student& student, std::int64_t course_id);

// Asks Stepik about the courses that the student may have joined. Returns the requests by course.
std::map<std::int64_t, base::uuid> look_for_new_courses(
    db::transaction& tx, const actor& by, const courses::student_snapshot& view);

} // namespace coursegate::web_gateway
