#include "storage/operations/analytics.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>
#include <map>
#include <numeric>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(lesson_stats, (), (lesson_id, passable, has_video, passed, watched, finished))
BOOST_DESCRIBE_STRUCT(
    last_passed, (), (lesson_id, people, inactive, without_account, joined_now, joined_before))

namespace {

constexpr db::statement count_course_people{"learning.count_course_people", R"(
    select count(*)::int as enrolled,
      count(*) filter (where last_viewed > now() - interval '7 days')::int as active,
      (select count(distinct user_id)::int from accounts.v_course_students s where course_id = $1 and not is_enrolled
        and user_id not in (select user_id from accounts.v_course_closures where course_id = $1)
        and not exists (select from accounts.v_user_enrollments e
          where e.course_id = $1 and e.user_id = s.user_id and e.left_at is null)) as not_enrolled
    from accounts.v_counted_enrollments where course_id = $1)"};

// Former students, teachers and students for whom the course is closed are not counted.
constexpr db::statement select_lessons{"learning.select_lessons", R"(
    with others as materialized (select e.stepik_user_id, u.id as user_id from learning.v_enrollments e
      left join accounts.users u on u.stepik_user_id = e.stepik_user_id
        and (e.is_teacher or not exists (select from accounts.v_course_students t where t.course_id = $1 and t.user_id = u.id))
      where e.course_id = $1 and (e.left_at is not null or e.is_teacher)
      union all select stepik_user_id, user_id from accounts.v_course_closures where course_id = $1)
    select s.lesson_id, s.lesson_title, s.module_title, s.gradable_steps > 0 as passable,
      exists (select 1 from catalog.lesson_media m where m.course_id = s.course_id
        and m.lesson_id = s.lesson_id) as has_video,
      (select count(*)::int from learning.v_lesson_state l where l.course_id = $1 and l.lesson_id = s.lesson_id and l.passed
        and not exists (select from others o where o.stepik_user_id = l.stepik_user_id)) as passed,
      coalesce(w.people, 0) as watched, coalesce(f.people, 0) as finished
    from learning.v_structure s
    left join (select lesson_id, count(*)::int as people from accounts.lesson_views a
      where course_id = $1 and not exists (select from others o where o.user_id = a.user_id)
      group by lesson_id) w on w.lesson_id = s.lesson_id
    left join (select lesson_id, count(distinct user_id)::int as people from accounts.playback_positions a
      where course_id = $1 and ended_at is not null and not exists (select from others o where o.user_id = a.user_id)
      group by lesson_id) f on f.lesson_id = s.lesson_id
    where s.course_id = $1 and not s.is_removed
    order by s.module_position, s.lesson_position, s.lesson_id)"};

// Leaves out the same people as the statement above, and those whose access has expired. A student may have several
// grants of a lesson. The ORDER BY lets DISTINCT drop them in index order, without a hash table.
constexpr db::statement count_unlocked_lessons{"access.count_unlocked_lessons", R"(
    with others as materialized (select u.id as user_id from learning.v_enrollments e join accounts.users u using (stepik_user_id)
      where e.course_id = $1 and (e.left_at is not null or e.is_teacher)
        and (e.is_teacher or not exists (select from accounts.v_course_students t where t.course_id = $1 and t.user_id = u.id))
      union all select user_id from accounts.v_course_closures where course_id = $1)
    select s.lesson_id, (select count(*)::int from (select distinct user_id from access.v_grants g
          where g.course_id = $1 and g.lesson_id = s.lesson_id and g.state = 'confirmed' order by user_id) g
        where not exists (select from others o where o.user_id = g.user_id) and (c.access_until is null or c.access_until > now()
          or g.user_id in (select user_id from catalog.extended_access where course_id = $1 and access_until > now()))) as people
    from learning.v_structure s left join catalog.courses c using (course_id)
    where s.course_id = $1 and not s.is_removed and s.course_id not in (table catalog.v_ended_courses))"};

constexpr db::statement select_grants_per_day{"access.select_grants_per_day", R"(
    select width_bucket(confirmed_at, $2::timestamptz[]) as ordinal, count(*)::int as grants
    from access.v_grants where course_id = $1 and confirmed_at >= ($2::timestamptz[])[1] and confirmed_at < $3
    group by ordinal)"};

// With $2, only the students who were active in the last seven days.
constexpr db::statement select_enrolled{"learning.select_enrolled", R"(
    select e.stepik_user_id, null::timestamptz as latest_passed_at, e.date_joined, e.last_viewed, u.id as user_id,
      coalesce(u.email, '') as email, concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name
    from accounts.v_counted_enrollments e left join accounts.users u on u.stepik_user_id = e.stepik_user_id
      and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids))
    where e.course_id = $1 and (not $2::boolean or e.last_viewed > now() - interval '7 days')
      and ($3::bigint is null or e.stepik_user_id > $3) order by e.stepik_user_id limit $4)"};

constexpr db::statement select_passed{"learning.select_passed", R"(
    select s.stepik_user_id, s.latest_passed_at, e.date_joined, e.last_viewed, u.id as user_id,
      coalesce(u.email, '') as email, concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name
    from learning.v_lesson_state s
    left join learning.v_enrollments e on e.course_id = s.course_id and e.stepik_user_id = s.stepik_user_id
    left join accounts.users u on u.stepik_user_id = s.stepik_user_id
      and (u.stepik_id_scope_course_ids is null or s.course_id = any (u.stepik_id_scope_course_ids))
    where s.course_id = $1 and s.lesson_id = $2 and s.passed and e.left_at is null and not coalesce(e.is_teacher, false)
      and not exists (select from accounts.v_course_closures k where k.course_id = $1 and k.stepik_user_id = s.stepik_user_id)
      and ($3::bigint is null or s.stepik_user_id > $3) order by s.stepik_user_id limit $4)"};

constexpr db::statement select_furthest{"learning.select_furthest", R"(
    select lesson_id, count(*)::int as people, (count(*) filter (where is_gone))::int as inactive,
      (count(*) filter (where u.id is null))::int as without_account,
      (count(*) filter (where date_joined >= $3))::int as joined_now,
      (count(*) filter (where date_joined >= $2 and date_joined < $3))::int as joined_before
    from accounts.furthest_lessons($1) e left join accounts.users u on u.stepik_user_id = e.stepik_user_id
      and (u.stepik_id_scope_course_ids is null or $1 = any (u.stepik_id_scope_course_ids))
    group by 1)"};

} // namespace

int course_stats::opened() const
{
    return std::accumulate(lessons.begin(), lessons.end(), 0,
        [](int sum, const lesson_stats& stats) { return sum + stats.opened; });
}

course_stats load_course_stats(db::transaction& tx, std::int64_t course_id)
{
    course_stats out;
    const auto people_row = tx.exec(count_course_people, course_id)[0];
    out.enrolled = db::get<int>(people_row, "enrolled");
    out.students = out.enrolled + db::get<int>(people_row, "not_enrolled");
    out.active = db::get<int>(people_row, "active");
    std::map<std::int64_t, int> opened;
    for (const auto& r : tx.exec(count_unlocked_lessons, course_id))
        opened[db::get<std::int64_t>(r, "lesson_id")] = db::get<int>(r, "people");
    for (const auto& row : tx.exec(select_lessons, course_id)) {
        auto lesson = db::read<lesson_stats>(row);
        lesson.opened = opened[lesson.lesson_id];
        lesson.title = db::get_optional<std::string>(row, "lesson_title").value_or("");
        lesson.module_title = db::get_optional<std::string>(row, "module_title").value_or("");
        out.lessons.push_back(std::move(lesson));
    }
    return out;
}

std::vector<int> count_unlocks(
    db::transaction& tx, std::int64_t course_id, const std::vector<base::time_point>& bounds)
{
    std::vector<int> out(bounds.size() - 1);
    for (const auto& r : tx.exec(select_grants_per_day, course_id,
             db::timestamp_array({bounds.begin(), bounds.end()}), bounds.back()))
        out.at(static_cast<std::size_t>(db::get<int>(r, "ordinal") - 1)) = db::get<int>(r, "grants");
    return out;
}

std::vector<last_passed> count_by_furthest_lesson(db::transaction& tx, std::int64_t course_id,
    base::time_point previous_start, base::time_point period_start)
{
    return db::read_all<last_passed>(tx.exec(select_furthest, course_id, previous_start, period_start));
}

std::vector<segment_student> list_segment_students(db::transaction& tx, std::int64_t course_id,
    student_segment segment, const std::optional<std::int64_t>& lesson_id,
    const std::optional<std::int64_t>& after, int limit)
{
    const auto rows =
        segment == student_segment::passed
            ? tx.exec(select_passed, course_id, lesson_id, after, limit)
            : tx.exec(select_enrolled, course_id, segment == student_segment::active, after, limit);
    return db::read_all<segment_student>(rows);
}

} // namespace coursegate::web_gateway
