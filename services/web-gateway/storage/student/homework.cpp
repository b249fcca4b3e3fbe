#include "storage/student/homework.hpp"

#include "coursegate/db/transaction.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_packages{"student.homework_packages", R"(
    select title, path, bool_and(is_used_today) as is_used_today from accounts.v_homework_packages
    where user_id = $1 and course_id = $2 group by title, path order by title, path)"};

constexpr db::statement select_tasks{"student.homework_tasks", R"(
    select number, sent, state, answer, changed_at, path, reply_path from accounts.v_homework_tasks
    where user_id = $1 and course_id = $2 and lesson_id = $3 order by number desc limit 10)"};

} // namespace

lesson_homework homework_of(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id)
{
    lesson_homework out;
    for (const auto& r : tx.exec(select_packages, user_id, course_id))
        out.packages.push_back({db::get<std::string>(r, "title"), db::get<std::string>(r, "path"),
            db::get<bool>(r, "is_used_today")});
    for (const auto& r : tx.exec(select_tasks, user_id, course_id, lesson_id))
        out.tasks.push_back({db::get<std::int64_t>(r, "number"), db::get<std::string>(r, "sent"),
            db::get<std::string>(r, "state"), db::get<std::string>(r, "answer"),
            db::get<base::time_point>(r, "changed_at"), db::get<std::string>(r, "path"),
            db::get<std::string>(r, "reply_path")});
    std::ranges::reverse(out.tasks);
    return out;
}

} // namespace coursegate::web_gateway
