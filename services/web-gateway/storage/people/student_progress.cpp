#include "storage/people/student_progress.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(course_progress, (),
    (person, course_id, stepik_user_id, joined_at, last_viewed, left_at, passed, lessons, next_lesson,
        open_lessons, own_end, closed_at))

namespace {

// $1 and $2 have the nil uuid and 0 where a person has no account or no Stepik ID.
constexpr db::statement select_course_progress{"accounts.select_course_progress", R"(
    select (p.ordinal - 1)::int as person, c.*, s.*, own.access_until as own_end, k.closed_at,
      (select count(*)::int from access.v_lesson_decision d
        where d.user_id = p.user_id and d.course_id = c.course_id and d.open) as open_lessons
    from unnest($1::uuid[], $2::bigint[]) with ordinality as p (user_id, stepik_user_id, ordinal)
    left join accounts.users u on u.id = p.user_id
    left join lateral (
      select c.course_id, e.stepik_user_id, coalesce(e.date_joined, e.first_seen_at) as joined_at, e.last_viewed, e.left_at
      from unnest($3::bigint[]) as c (course_id)
      left join learning.v_enrollments e on e.course_id = c.course_id and e.stepik_user_id = p.stepik_user_id
        and coalesce(e.course_id = any (u.stepik_id_scope_course_ids), true) and not e.is_teacher
      where e.course_id is not null
        or exists (select from access.v_grants g where g.user_id = p.user_id and g.course_id = c.course_id)
        or exists (select from accounts.v_course_students t
          where t.user_id = p.user_id and t.course_id = c.course_id and t.has_accepted)) c on true
    cross join accounts.course_progress(c.course_id, p.user_id, c.stepik_user_id) s
    left join accounts.student_expiries own on own.user_id = p.user_id and own.course_id = c.course_id
    left join accounts.course_closures k on k.user_id = p.user_id and k.course_id = c.course_id
    order by p.ordinal, c.course_id)"};

} // namespace

std::vector<course_progress> load_students_progress(db::transaction& tx,
    const std::vector<student_list_item>& people, const std::vector<std::int64_t>& courses)
{
    std::vector<base::uuid> user_ids;
    std::vector<std::int64_t> stepik_ids;
    for (const auto& p : people) {
        user_ids.push_back(p.user_id.value_or(base::uuid()));
        stepik_ids.push_back(p.stepik_user_id.value_or(0));
    }
    return db::read_all<course_progress>(tx.exec(select_course_progress, user_ids, stepik_ids, courses));
}

} // namespace coursegate::web_gateway
