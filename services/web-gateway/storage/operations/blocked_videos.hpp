// Students who cannot finish a lesson's tasks alone, and whose video is locked for that reason.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/task_state.hpp"
#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct blocked_student_count
{
    std::int64_t course_id = 0;
    std::string title;
    int people = 0;
};
// Those of `course_ids` that have such students.
std::vector<blocked_student_count> count_blocked_students(
    db::transaction& tx, const std::vector<std::int64_t>& course_ids);

struct blocked_video
{
    base::uuid user_id{};
    std::int64_t lesson_id = 0;
    std::string lesson_title;
    courses::task_state state = courses::task_state::unsolved;
};
// In the order of the course.
std::vector<blocked_video> list_blocked_videos(
    db::transaction& tx, std::int64_t course_id, const std::vector<base::uuid>& user_ids);

} // namespace coursegate::web_gateway
