#include "storage/credential_pauses.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::stepik_sync {

namespace {

// A student has one token for all courses, so their pause applies in every course. An application's pause (user 0)
// applies only in its own course.
constexpr db::statement select_caller_state{"learning.select_caller_state", R"(
    select coalesce(ceil(1000 * extract(epoch from max(paused_until) - now())), 0)::bigint as pause_left,
      exists (
        select from catalog.v_courses
        where state = 'connected' and course_id <> $1::bigint) as has_other_courses
    from (
      select paused_until
      from paused_courses
      where course_id = $1::bigint
      union all
      select paused_until
      from current_pauses
      where stepik_user_id = $2::bigint and (stepik_user_id <> 0 or course_id = $1::bigint)) p)"};

// Serialises pause_credentials(), so that of two concurrent 429s the second sees the first's pause.
constexpr db::statement lock_budget{"learning.lock_budget", R"(
    select from call_budgets
    where provider = 'stepik'
    for update)"};

constexpr db::statement upsert_pause{"learning.upsert_pause", R"(
    insert into credential_pauses as p
    values ($1, $2, now() + $3::bigint * interval '1 millisecond')
    on conflict (course_id, stepik_user_id) do update
    set paused_until = greatest(p.paused_until, excluded.paused_until))"};

// A pause of the sign-in application (course 0) is no sign of a global limit, because one course's students can exhaust
// its limit.
constexpr db::statement select_pause_scope{"learning.select_pause_scope", R"(
    select exists (
        select from current_pauses
        where $1::bigint <> 0
          and course_id not in (0, $1::bigint)
          and (stepik_user_id = 0 or stepik_user_id <> $2::bigint))
      or not exists (
        select from catalog.v_courses
        where state = 'connected'
          and course_id not in (select course_id from paused_courses)) as is_everybody)"};

constexpr db::statement postpone_poll{"learning.postpone_poll", R"(
    update enrollments e
    set poll_not_before = p.paused_until
    from current_pauses p, courses c
    where e.course_id = $1
      and e.stepik_user_id = $2
      and p.course_id = 0
      and c.course_id = e.course_id
      and c.progress_source = 'student_tokens')"};

} // namespace

caller_state read_caller_state(db::transaction& tx, stepik::caller caller)
{
    const auto row = tx.exec(select_caller_state, caller.course_id, caller.stepik_user_id)[0];
    return {std::chrono::milliseconds(db::get<std::int64_t>(row, "pause_left")),
        db::get<bool>(row, "has_other_courses")};
}

bool pause_credentials(db::transaction& tx, stepik::caller caller, std::chrono::milliseconds duration)
{
    tx.exec(lock_budget);
    tx.exec(upsert_pause, caller.course_id, caller.stepik_user_id, duration.count());
    return db::get<bool>(
        tx.exec(select_pause_scope, caller.course_id, caller.stepik_user_id)[0], "is_everybody");
}

void postpone_until_tokens_are_issued(db::transaction& tx, stepik::caller student)
{
    tx.exec(postpone_poll, student.course_id, student.stepik_user_id);
}

} // namespace coursegate::stepik_sync
