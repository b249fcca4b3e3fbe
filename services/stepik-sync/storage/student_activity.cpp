#include "storage/student_activity.hpp"

#include "coursegate/db/transaction.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

constexpr int max_retry_seconds = 30;

// A student is working on the first unpassed lesson at or after the furthest one in which they have just
// solved a task. The `union all` yields its first row: the stored values if no task was solved, else those of that
// lesson, else null. The subqueries hide the arrays from PostgreSQL's planner, which would otherwise replan on every
// call.
constexpr db::statement mark_active{"learning.mark_active", R"(
    with lessons as (
      select lesson_id, gradable_steps, row_number() over (order by module_position, lesson_position) as place
      from v_structure
      where course_id = $1::bigint and not is_removed and gradable_steps > 0),
    changed as (
      select t.student, max(l.place) as place
      from unnest((select $2::bigint[]), (select $3::bigint[])) as t (student, lesson_id)
      left join lessons l using (lesson_id)
      group by t.student)
    update enrollments e
    set results_changed_at = greatest(e.results_changed_at, $4::timestamptz),
        poll_backoff = 1,
        (tasks_left, has_solved_last_task) = (
          select e.tasks_left, e.has_solved_last_task
          where c.place is null and e.tasks_left is not null
          union all (
            select coalesce(p.steps_total - p.steps_passed, l.gradable_steps),
              (p.steps_passed > 0
                and (
                  select step_id
                  from last_tasks t
                  where t.course_id = $1::bigint and t.lesson_id = l.lesson_id)
                <> all (p.missing_steps)) is true
            from lessons l
            left join lesson_progress p
              on p.course_id = $1::bigint and p.stepik_user_id = c.student and p.lesson_id = l.lesson_id
            where l.place >= coalesce(c.place, 0) and p.passed is not true
            order by l.place
            limit 1)
          union all
          select null, false
          limit 1)
    from changed c
    where e.course_id = $1::bigint
      and e.stepik_user_id = c.student
      and e.stepik_user_id = any (array(select student from changed)))"};

// A student whose results have changed recently gets no backoff. A requested read stays awaited if this read failed, or
// was planned before the request.
// $1 course, $2 student, $3 backoff, $4 seconds until a retry, $5 seconds that a student counts as active,
// $6 the read failed, $7 when the read was planned
constexpr db::statement mark_polled{"learning.mark_polled", R"(
    update enrollments
    set polled_at = now(),
        read_failures = case when $6::boolean then read_failures + 1 else 0 end,
        poll_not_before = now() + $4::int * interval '1 second',
        is_awaited = is_awaited and ($6::boolean or read_requested_at > $7::timestamptz),
        poll_backoff = case
          when results_changed_at > now() - $5::int * interval '1 second' then least(1, $3::double precision)
          else $3::double precision
        end
    where course_id = $1::bigint and stepik_user_id = $2::bigint)"};

// A student who is not enrolled yet gets a lookup instead, which '-infinity' puts first in the queue.
constexpr db::statement mark_awaited{"learning.mark_awaited", R"(
    with known as (
      update enrollments
      set is_awaited = true,
          read_requested_at = now(),
          poll_backoff = least(poll_backoff, 1)
      where course_id = $1
        and stepik_user_id in (
          select stepik_user_id
          from enrollments
          where course_id = $1 and stepik_user_id = any ($2::bigint[]) and left_at is null
          order by 1
          for update)
      returning stepik_user_id)
    insert into lookups (course_id, stepik_user_id, was_enrolled, due_at)
    select $1, id, false, '-infinity'
    from unnest($2::bigint[]) id
    where id not in (table known)
    order by id
    on conflict (course_id, stepik_user_id) do update
    set due_at = excluded.due_at,
        not_found_count = 0)"};

constexpr db::statement mark_request_served{"learning.mark_request_served", R"(
    update enrollments
    set is_awaited = false,
        read_requested_at = now(),
        poll_backoff = least(poll_backoff, 1)
    where course_id = $1 and stepik_user_id = $2)"};

} // namespace

void request_reads(db::transaction& tx, std::int64_t course_id, const std::vector<std::int64_t>& students)
{
    if (!students.empty())
        tx.exec(mark_awaited, course_id, students);
}

void record_served_request(db::transaction& tx, std::int64_t course_id, std::int64_t student)
{
    tx.exec(mark_request_served, course_id, student);
}

void record_activity(
    db::transaction& tx, std::int64_t course_id, const changed_results& changed, base::time_point read_at)
{
    if (!changed.students.empty())
        tx.exec(mark_active, course_id, changed.students, changed.lessons, read_at);
}

void record_poll(db::transaction& tx, const planned_poll& planned, bool has_failed)
{
    // After a failure, an active student is read later than usual, and an inactive one sooner.
    tx.exec(mark_polled, planned.course.course_id, planned.stepik_user_id,
        has_failed ? 1.0 : inactive_backoff(planned.idle_for, planned.is_unannounced),
        has_failed ? std::min(planned.sweep_interval_seconds, max_retry_seconds) : 0, active_seconds,
        has_failed, planned.planned_at);
}

} // namespace coursegate::stepik_sync
