#include "storage/progress_snapshots.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/event.hpp"
#include "coursegate/events/student_left.hpp"

namespace coursegate::stepik {
BOOST_DESCRIBE_STRUCT(step_result, (), (lesson_id, step_id, is_passed))
} // namespace coursegate::stepik

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(student_context, (),
    (stepik_user_id, uses_token, loaded_at, has_structure, learners_group, is_first, is_enrolled, is_teacher,
        date_joined, last_viewed, enrollment_checked_at))

namespace {

constexpr db::statement select_context{"learning.select_context", R"(
    select stepik_user_id,
      coalesce(c.progress_source = 'student_tokens', false) as uses_token,
      clock_timestamp() as loaded_at,
      c.structure_read_at is not null as has_structure,
      c.learners_group,
      r.passed_steps is null as is_first,
      e.last_read_at is not null and e.left_at is null as is_enrolled,
      coalesce(e.is_teacher, false) as is_teacher,
      e.date_joined, e.last_viewed, r.enrollment_checked_at
    from (values ($1::bigint, $2::bigint)) as student (course_id, stepik_user_id)
    left join courses c using (course_id)
    left join enrollments e using (course_id, stepik_user_id)
    left join token_readings r using (course_id, stepik_user_id))"};

constexpr db::statement select_tasks{"learning.select_tasks", R"(
    select lesson_id, s.step_id,
      s.step_id in (
        select unnest(passed_steps)
        from token_readings
        where course_id = $1::bigint and stepik_user_id = $2::bigint) as is_passed
    from v_steps s
    join v_structure l using (course_id, lesson_id)
    where course_id = $1::bigint and s.gradable and s.is_enabled
    order by l.module_position, l.lesson_position, lesson_id, s.position)"};

// Merges the steps, because two syncs of one student may overlap.
constexpr db::statement upsert_token_reading{"learning.upsert_token_reading", R"(
    insert into token_readings as r (course_id, stepik_user_id, passed_steps, enrollment_checked_at)
    values ($1::bigint, $2::bigint, $3::bigint[], case when $4::boolean then now() end)
    on conflict (course_id, stepik_user_id) do update
    set passed_steps = array(select distinct unnest(r.passed_steps || excluded.passed_steps)),
        enrollment_checked_at = coalesce(excluded.enrollment_checked_at, r.enrollment_checked_at)
    where $4::boolean or not r.passed_steps @> excluded.passed_steps)"};

constexpr db::statement lock_enrollment{"learning.lock_enrollment", R"(
    select 1
    from enrollments
    where course_id = $1 and stepik_user_id = $2 and left_at is null
    for update)"};

constexpr db::statement end_enrollment{"learning.end_enrollment", R"(
    update enrollments
    set left_at = $3::timestamptz,
        last_read_at = $3::timestamptz
    where course_id = $1 and stepik_user_id = $2 and left_at is null and last_read_at < $3::timestamptz)"};

constexpr db::statement add_token_failure{"learning.add_token_failure", R"(
    update courses
    set token_failures = token_failures + 1,
        token_error = $2
    where course_id = $1)"};

constexpr db::statement reset_token_failures{"learning.reset_token_failures", R"(
    update courses
    set token_failures = 0
    where course_id = $1 and token_failures > 0)"};

// "Not enrolled" does not show that progress can be read, so it resets the failures only if no other student has a
// token.
constexpr db::statement reset_failures_of_empty_course{"learning.reset_failures_of_empty_course", R"(
    update courses
    set token_failures = 0
    where course_id = $1
      and token_failures > 0
      and not exists (
        select from enrollments e
        join student_tokens t using (stepik_user_id)
        where e.course_id = $1 and stepik_user_id <> $2 and e.left_at is null and t.lost_at is null))"};

rows_saved save_row(db::transaction& tx, const progress_snapshot& snapshot, const events::cause& cause)
{
    const std::vector<grade_row> single_row{*snapshot.row};
    return save_rows(tx, {.course_id = snapshot.context.course.course_id,
                             .rows = &single_row,
                             .read_at = snapshot.read_at(),
                             .first_sweep = snapshot.context.uses_token && snapshot.context.is_first,
                             .is_single_lookup = true,
                             .read_results = [&](std::string_view) { return snapshot.results; },
                             .cause = cause});
}

rows_saved save_departure(db::transaction& tx, const progress_snapshot& snapshot, const events::cause& cause)
{
    events::student_left event;
    event.course_id = snapshot.context.course.course_id;
    event.stepik_user_id = snapshot.context.stepik_user_id;
    event.left_at = snapshot.read_at();
    tx.exec(reset_failures_of_empty_course, event.course_id, event.stepik_user_id);
    rows_saved out;
    if (tx.exec(end_enrollment, event.course_id, event.stepik_user_id, event.left_at).affected_rows() > 0)
        out.events.push_back(events::wrap("stepik-sync", event, cause));
    return out;
}

rows_saved save_token_row(db::transaction& tx, const progress_snapshot& snapshot, const events::cause& cause)
{
    const auto course_id = snapshot.context.course.course_id;
    const auto student = snapshot.context.stepik_user_id;
    tx.exec(reset_token_failures, course_id);
    // A sync that only assumed the enrollment must not undo a departure that another one has just saved.
    if (!snapshot.has_checked_enrollment && tx.exec(lock_enrollment, course_id, student).empty())
        return {};
    auto saved = save_row(tx, snapshot, cause);
    std::vector<std::int64_t> passed;
    for (const auto& step : snapshot.results->steps)
        if (step.is_passed)
            passed.push_back(step.step_id);
    tx.exec(upsert_token_reading, course_id, student, passed, snapshot.has_checked_enrollment);
    return saved;
}

} // namespace

student_context load_student_context(
    db::transaction& tx, const course_row& course, std::int64_t stepik_user_id)
{
    auto out = db::read<student_context>(tx.exec(select_context, course.course_id, stepik_user_id)[0]);
    out.loaded_at_steady = std::chrono::steady_clock::now();
    out.course = course;
    if (out.uses_token)
        out.tasks = db::read_all<step_result>(tx.exec(select_tasks, course.course_id, stepik_user_id));
    return out;
}

rows_saved save_progress_snapshot(
    db::transaction& tx, const progress_snapshot& snapshot, const events::cause& cause)
{
    if (!snapshot.context.uses_token)
        return snapshot.row ? save_row(tx, snapshot, cause) : rows_saved{};
    if (snapshot.row)
        return save_token_row(tx, snapshot, cause);
    return snapshot.has_checked_enrollment ? save_departure(tx, snapshot, cause) : rows_saved{};
}

void record_token_failure(db::transaction& tx, std::int64_t course_id, const std::string& error)
{
    tx.exec(add_token_failure, course_id, error);
}

} // namespace coursegate::stepik_sync
