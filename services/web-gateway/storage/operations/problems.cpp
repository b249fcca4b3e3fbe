#include "storage/operations/problems.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

// An author sees only the email, not the name, of somebody who has not accepted their gift. $2 is null for staff who
// see everybody.
constexpr db::statement select_students{"accounts.select_students", R"(
    select coalesce(u.email, '') as email, accounts.visible_name(u.id, $2::bigint[], '') as name
    from unnest($1::uuid[]) with ordinality as f (user_id, ordinal) left join accounts.users u on u.id = f.user_id
    order by f.ordinal)",
    db::keep_plan()};

constexpr db::statement select_problem_students{"catalog.select_problem_students", R"(
    select user_id, email
    from (select distinct user_id from catalog.problem_students where course_id = $1 and kind = $2 and user_id > $3
      order by user_id limit $4) p join accounts.users u on u.id = p.user_id order by user_id)",
    db::plan_each_call};

constexpr db::statement select_problem_lessons{"catalog.select_problem_lessons", R"(
    select kind, course_id, min(lesson_id) as lesson_id from catalog.lesson_problems where course_id = any ($1::bigint[])
    group by kind, course_id having min(lesson_id) = max(lesson_id))",
    db::keep_plan()};

void add_lesson_ids(db::transaction& tx, std::vector<staff_problem>& problems)
{
    std::vector<std::int64_t> courses;
    for (const auto& problem : problems)
        if (problem.is_about_lessons())
            courses.push_back(problem.course_id.value_or(0));
    if (courses.empty())
        return;
    for (const auto& row : tx.exec(select_problem_lessons, courses))
        for (auto& problem : problems)
            if (problem.course_id == db::get<std::int64_t>(row, "course_id") &&
                problem.kind->name == db::get<std::string>(row, "kind"))
                problem.lesson_id = db::get<std::int64_t>(row, "lesson_id");
}

} // namespace

std::vector<problem_student> list_problem_students(
    db::transaction& tx, std::int64_t course_id, const std::string& kind, const base::uuid& after, int limit)
{
    std::vector<problem_student> out;
    for (const auto& row : tx.exec(select_problem_students, course_id, kind, after, limit))
        out.push_back({db::get<base::uuid>(row, "user_id"), db::get<std::string>(row, "email")});
    return out;
}

std::vector<staff_problem> list_staff_problems(
    db::transaction& tx, const site::staff_rights& rights, int limit)
{
    const auto found = faults::load_faults(tx, faults::readers_for_rights(rights), limit);
    if (found.empty())
        return {};
    std::vector<base::uuid> students;
    for (const auto& f : found)
        students.push_back(f.user_id.value_or(base::uuid()));
    std::vector<staff_problem> out;
    for (const auto& row : tx.exec(select_students, students, rights.viewable_courses()))
        out.push_back(
            {found[out.size()], db::get<std::string>(row, "email"), db::get<std::string>(row, "name")});
    add_lesson_ids(tx, out);
    return out;
}

} // namespace coursegate::web_gateway
