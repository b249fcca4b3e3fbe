#include "storage/operations/blocked_videos.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(blocked_student_count, (), (course_id, title, people))
BOOST_DESCRIBE_STRUCT(blocked_video, (), (user_id, lesson_id, lesson_title, state))

namespace {

constexpr db::statement count_blocked{"catalog.count_blocked", R"(
    select course_id, coalesce(nullif(title, ''), course_id::text) as title, people
    from (select course_id, count(distinct user_id)::int as people from catalog.blocked_videos
      where course_id = any ($1::bigint[]) group by course_id) b
    join catalog.courses using (course_id) order by course_id)"};

// If a lesson has two reasons, min() prefers "closed", as the student's page does.
constexpr db::statement select_blocked_videos{"catalog.select_blocked_videos", R"(
    select user_id, lesson_id, coalesce(nullif(lesson_title, ''), lesson_id::text) as lesson_title, state
    from (select course_id, user_id, lesson_id, min(state) as state from catalog.blocked_videos
      where course_id = $1 and user_id = any ($2::uuid[]) group by 1, 2, 3) b
    join learning.v_structure using (course_id, lesson_id) order by module_position, lesson_position)"};

} // namespace

std::vector<blocked_student_count> count_blocked_students(
    db::transaction& tx, const std::vector<std::int64_t>& course_ids)
{
    return db::read_all<blocked_student_count>(tx.exec(count_blocked, course_ids));
}

std::vector<blocked_video> list_blocked_videos(
    db::transaction& tx, std::int64_t course_id, const std::vector<base::uuid>& user_ids)
{
    return db::read_all<blocked_video>(tx.exec(select_blocked_videos, course_id, user_ids));
}

} // namespace coursegate::web_gateway
