-- Views and functions over the tables of migrations/learning/0002_progress.sql.

create or replace view v_lost_connections as
    select stepik_user_id, connection_id
    from student_tokens
    where lost_at is not null;

-- left_at: null while the student is in the course. Set when a whole sync of the gradebook did not list them
-- and Stepik, asked for them alone, had no row either.
-- date_joined: as Stepik has it, later by the time that a student was away.
create or replace view v_enrollments as
    select course_id, stepik_user_id,
      coalesce(effective_joined_at, date_joined) as date_joined,
      last_viewed, last_read_at, first_seen_at, in_first_sweep, left_at, is_teacher
    from enrollments;

-- A lesson whose pass is delayed by one more sweep already has its timestamps, but the view shows them only once it
-- is passed.
create or replace view v_lesson_state as
    select course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
      case when passed then earliest_passed_at end as earliest_passed_at,
      case when passed then latest_passed_at end as latest_passed_at,
      case when passed then seen_at end as seen_at,
      backfill, tried_steps, submission_counts, steps_in_review, in_review_since
    from lesson_progress;

-- boomstream-grant reads every student once an hour, so it knows of an older pass even if the event was lost.
create or replace view v_recent_passes as
    select course_id, stepik_user_id, lesson_id, seen_at
    from lesson_progress
    where passed and not backfill and seen_at > now() - interval '2 hours';

-- The lessons that a student cannot pass without somebody else, for authors' lists. It repeats task_state_of() of
-- libs/courses. A review counts only once it is late, and a closed lesson only for students who still visit the course.
create or replace view v_blocked_lessons as
    select course_id, stepik_user_id, lesson_id, 'waiting_for_review' as state
    from lesson_progress
    where in_review_since < now() - interval '3 days' and not passed
    union all
    select course_id, p.stepik_user_id, lesson_id, 'no_attempts_left'
    from v_steps s
    join lesson_progress p using (course_id, lesson_id)
    where s.max_submissions > 0
      and s.is_enabled
      and p.tried_steps <> '{}'
      and not p.passed
      and p.submission_counts[array_position(p.tried_steps, s.step_id)] >= s.max_submissions
      and s.step_id <> all (p.steps_in_review)
    union all
    select course_id, e.stepik_user_id, l.lesson_id, 'closed'
    from stepik_lessons l
    join enrollments e using (course_id)
    where l.closes_at <= now()
      and l.gradable_steps > 0
      and l.removed_at is null
      and e.last_viewed > now() - interval '30 days'
      -- This condition and the last follow from the others. They keep the join from hashing all progress.
      and exists (select from stepik_lessons where closes_at <= now())
      and not exists (
        select from lesson_progress p
        where (p.course_id, p.stepik_user_id, p.lesson_id) = (l.course_id, e.stepik_user_id, l.lesson_id)
          and (p.passed or p.in_review_since is not null)
          and p.lesson_id = any (array(select lesson_id from stepik_lessons where closes_at <= now()))
      );

create or replace view v_sync_requests as
    select request_id, course_id, stepik_user_id, requested_at, finished_at, outcome, detail
    from sync_requests;

-- found: web-gateway was notified, and links the account or reports why not. several: staff must choose among
-- the matches. web-gateway checks here before it links an account. Otherwise a forged event could link a
-- stranger's account.
create or replace view v_email_lookups as
    select user_id, course_id, looked_up_at, outcome, due_at as next_at, stepik_user_id
    from email_lookups;

-- Students with an account whose passes cannot be seen. After a month they count as having stopped studying.
create or replace view v_unconnected_students as
    select course_id, stepik_user_id, unconnected_since
    from enrollments e
    join v_token_courses using (course_id)
    where unconnected_since > now() - interval '30 days'
      and left_at is null
      and not exists (
        select from student_tokens t
        where t.stepik_user_id = e.stepik_user_id and t.lost_at is null
      );
