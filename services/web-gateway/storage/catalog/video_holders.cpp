#include "storage/catalog/video_holders.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_video_holder_count{"catalog.select_video_holder_count", R"(
    select count(distinct user_id)::int as people from access.v_grants
    where course_id = $1 and lesson_id = any ($2::bigint[]) and state <> 'revoked')",
    db::plan_each_call};

constexpr db::statement select_move_gain_count{"catalog.select_move_gain_count", R"(
    select count(*)::int as people from (
      select user_id from access.v_students_without_video where course_id = $1 and lesson_id = $3
      except select user_id from access.v_grants where course_id = $1 and lesson_id = $2 and state <> 'revoked') s)",
    db::plan_each_call};

constexpr db::statement select_free_viewer_count{"catalog.select_free_viewer_count", R"(
    select count(*)::int as people from (
      select user_id from accounts.v_course_students where course_id = $1 and not is_teacher
      except select user_id from access.v_grants where course_id = $1 and lesson_id = $2 and state = 'confirmed') s)",
    db::plan_each_call};

} // namespace

int count_video_holders(db::transaction& tx, std::int64_t course_id, const std::vector<std::int64_t>& lessons)
{
    return lessons.empty()
               ? 0
               : db::get<int>(tx.exec(select_video_holder_count, course_id, lessons)[0], "people");
}

int count_students_gaining_by_move(
    db::transaction& tx, std::int64_t course_id, std::int64_t from, std::int64_t to)
{
    return db::get<int>(tx.exec(select_move_gain_count, course_id, from, to)[0], "people");
}

int count_free_viewers(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id)
{
    return db::get<int>(tx.exec(select_free_viewer_count, course_id, lesson_id)[0], "people");
}

} // namespace coursegate::web_gateway
