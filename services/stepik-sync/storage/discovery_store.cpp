#include "storage/discovery_store.hpp"

#include "domain/discovery.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(
    course_size, (), (pages, students, lessons, has_fixed_interval, are_submissions_suspended))

namespace {

// `lesson_ids` are the lessons that some enrolled student has yet to pass. `offset 0` (decision 109) keeps PostgreSQL
// from flattening a subquery.
constexpr db::statement select_course_sizes{"learning.select_course_sizes", R"(
    select c.course_id, c.discovery,
      case when c.progress_source = 'grade_book' then coalesce(c.last_page, 1) end as pages,
      (select count(*)::int
       from readable_students s
       join accounts.v_students using (stepik_user_id)
       where s.course_id = c.course_id) as students,
      cardinality(open.ids) as lessons,
      open.ids as lesson_ids,
      $1::boolean or v.sweep_interval_seconds is not null as has_fixed_interval,
      c.hints_suspended_until > now() as are_submissions_suspended
    from courses c
    join catalog.v_courses v using (course_id)
    cross join lateral (
      select array(
        select lesson_id
        from last_tasks t
        where t.course_id = c.course_id
          and exists (
            select from enrollments s
            where s.course_id = c.course_id
              and s.left_at is null
              and not s.is_teacher
              and not exists (
                select from lesson_progress p
                where (p.course_id, p.stepik_user_id, p.lesson_id) =
                      (c.course_id, s.stepik_user_id, t.lesson_id)
                  and p.passed
                offset 0)
            offset 0)) as ids
      offset 0) open
    where v.state = 'connected'
    order by c.course_id)"};

constexpr db::statement update_discovery{"learning.update_discovery", R"(
    update courses
    set discovery = $2
    where course_id = $1)"};

constexpr db::statement delete_lesson_polls{"learning.delete_lesson_polls", R"(
    delete from lesson_polls
    where course_id = $1
      and (lesson_id, step_id) not in (
        select lesson_id, step_id
        from last_tasks
        where course_id = $1 and lesson_id = any ($2::bigint[])))"};

constexpr db::statement insert_lesson_polls{"learning.insert_lesson_polls", R"(
    insert into lesson_polls (course_id, lesson_id, step_id)
    select *
    from last_tasks
    where course_id = $1 and lesson_id = any ($2::bigint[])
    on conflict do nothing)"};

} // namespace

void choose_discovery_methods(db::transaction& tx, bool has_fixed_interval)
{
    for (const auto& row : tx.exec(select_course_sizes, has_fixed_interval)) {
        const auto course_id = db::get<std::int64_t>(row, "course_id");
        const auto previous_method = db::get<discovery_method>(row, "discovery");
        const auto method = cheapest_discovery(db::read<course_size>(row));
        if (method == discovery_method::submissions) {
            const auto lesson_ids = db::get<std::vector<std::int64_t>>(row, "lesson_ids");
            tx.exec(delete_lesson_polls, course_id, lesson_ids);
            tx.exec(insert_lesson_polls, course_id, lesson_ids);
        }
        else if (previous_method == discovery_method::submissions)
            tx.exec(delete_lesson_polls, course_id, std::vector<std::int64_t>());
        if (method != previous_method)
            tx.exec(update_discovery, course_id, method);
    }
}

} // namespace coursegate::stepik_sync
