-- Views and functions over the tables of migrations/rewards/0004_leaderboard.sql.

create or replace view leaderboard_personal_data as
    select user_id, jsonb_build_object('hidden_from_leaderboard_in_course', course_id) as data, null::bigint[] as courses
    from leaderboard_opt_outs
    union all select user_id, jsonb_build_object('course_id', course_id, 'points', points), null
    from leaderboard_entries where user_id is not null;

-- One row for each student and exam of the course, with the time of the first pass.
create or replace function passed_exams_in(course bigint) returns table (stepik_user_id bigint, passed_at timestamptz)
language sql stable as $$
    select a.stepik_user_id, min(s.submitted_at)
    from rewards.exams e join rewards.exam_attempts s using (exam_id) join accounts.v_students a using (user_id)
    where e.course_id = course and s.is_passed and not s.is_preview and a.stepik_user_id is not null
    group by a.stepik_user_id, e.exam_id $$;

-- Counts from the facts alone, one row for each of `students`: 10 points for a lesson, 50 for a module, 100 for the
-- course, 50 for an exam. A pass that the first sync of a course found has no time, and belongs to no month.
create or replace function count_points(course bigint, students bigint[])
returns table (stepik_user_id bigint, points integer, month_points integer, reached_at timestamptz, exams integer)
language sql stable as $$
    with lessons as (
        select lesson_id, module_id, count(*) over (partition by module_id) as in_module, count(*) over () as in_course
        from learning.v_structure where course_id = course and gradable_steps > 0 and not is_removed),
    modules as materialized (
        select p.stepik_user_id, l.in_course, count(*) as passed, count(*) = l.in_module as is_finished,
            max(p.latest_passed_at) filter (where not p.backfill) as last_at,
            count(*) filter (where not p.backfill and p.latest_passed_at >= date_trunc('month', now(), 'UTC')) as this_month
        from learning.v_lesson_state p join lessons l using (lesson_id)
        where p.course_id = course and p.stepik_user_id = any (students) and p.passed
        group by p.stepik_user_id, l.module_id, l.in_module, l.in_course),
    gains (stepik_user_id, points, month_points, last_at, exams) as (
        select stepik_user_id, 10 * passed + 50 * is_finished::int,
            10 * this_month + 50 * (is_finished and this_month > 0)::int, last_at, 0 from modules
        union all select stepik_user_id, 100, 100 * (sum(this_month) > 0)::int, null, 0
            from modules group by stepik_user_id, in_course having sum(passed) = in_course
        union all select stepik_user_id, 50, 50 * (passed_at >= date_trunc('month', now(), 'UTC'))::int, passed_at, 1
            from rewards.passed_exams_in(course) where stepik_user_id = any (students)
        union all select unnest(students), 0, 0, null, 0)
    select stepik_user_id, sum(points)::int, sum(month_points)::int, max(last_at), sum(exams)::int
    from gains group by stepik_user_id $$;

-- The students who take part in a course's leaderboard, with a null user_id for those without an account.
create or replace function leaderboard_participants(course bigint) returns table (stepik_user_id bigint, user_id uuid)
language sql stable as $$
    select e.stepik_user_id, a.user_id
    from accounts.v_counted_enrollments e left join accounts.v_students a using (stepik_user_id)
    where e.course_id = course
        and e.stepik_user_id not in (select stepik_user_id from rewards.excluded_users(array[course])) $$;

-- This month's order of the students who have points in it and have not left the leaderboard. Of students with equal
-- points, the first to reach them is ahead.
create or replace function month_ranking(course bigint) returns table (rank bigint, stepik_user_id bigint, points integer)
language sql stable as $$
    select row_number() over (order by s.month_points desc, s.reached_at, s.stepik_user_id), s.stepik_user_id, s.month_points
    from rewards.leaderboard_entries s join rewards.leaderboard_participants(course) c using (stepik_user_id)
    where s.course_id = course and s.reached_at >= date_trunc('month', now(), 'UTC')
        and not exists (select from rewards.leaderboard_opt_outs h where h.course_id = course and h.user_id = c.user_id) $$;
