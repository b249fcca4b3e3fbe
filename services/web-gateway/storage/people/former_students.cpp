#include "storage/people/former_students.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(former_student, (), (email, name, left_at, lessons))

namespace {

constexpr db::statement select_former_students{"learning.select_former_students", R"(
    select u.id, u.email, concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name, l.left_at,
      array_agg(distinct l.lesson_id) as lessons
    from accounts.former_student_lessons() l join accounts.users u on u.id = l.user_id
    where l.course_id = $1 group by u.id, l.left_at order by l.left_at desc, u.id limit $2)"};

constexpr db::statement select_former_student_counts{"learning.select_former_student_counts", R"(
    select course_id, count(distinct user_id)::int as people from accounts.former_student_lessons()
    where $1::bigint[] is null or course_id = any ($1) group by course_id)"};

} // namespace

std::vector<former_student> list_former_students(db::transaction& tx, std::int64_t course_id)
{
    std::vector<former_student> out;
    for (const auto& r : tx.exec(select_former_students, course_id, max_former_students)) {
        auto l = db::read<former_student>(r);
        l.user_id = db::get<base::uuid>(r, "id");
        out.push_back(std::move(l));
    }
    return out;
}

std::map<std::int64_t, int> count_former_students(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    std::map<std::int64_t, int> out;
    for (const auto& r : tx.exec(select_former_student_counts, courses))
        out.emplace(db::get<std::int64_t>(r, "course_id"), db::get<int>(r, "people"));
    return out;
}

} // namespace coursegate::web_gateway
