#include "storage/student/homework.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

// One statement, because every lesson page runs it. A row without a number is a package.
constexpr db::statement select_lesson_homework{"student.select_lesson_homework", R"(
    (select number, sent as title, state, answer, updated_at, path, reply_path, false as is_used_today
      from accounts.v_homework_tasks where user_id = $1 and course_id = $2 and (lesson_id = $3
        or lesson_id in (select n.lesson_id from catalog.v_lesson_successors n where n.course_id = $2 and n.successor_id = $3))
      order by number desc limit 10)
    union all select null, title, null, null, null, path, null, bool_and(is_used_today)
      from accounts.v_homework_packages where user_id = $1 and course_id = $2 group by title, path
    order by number, title, path)"};

} // namespace

lesson_homework homework_of(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id)
{
    lesson_homework out;
    for (const auto& row : tx.exec(select_lesson_homework, user_id, course_id, lesson_id))
        if (row["number"].is_null())
            out.packages.push_back({db::get<std::string>(row, "title"), db::get<std::string>(row, "path"),
                db::get<bool>(row, "is_used_today")});
        else
            out.tasks.push_back({db::get<std::int64_t>(row, "number"), db::get<std::string>(row, "title"),
                db::get<task_state>(row, "state"), db::get<std::string>(row, "answer"),
                db::get<base::time_point>(row, "updated_at"), db::get<std::string>(row, "path"),
                db::get<std::string>(row, "reply_path")});
    return out;
}

} // namespace coursegate::web_gateway
