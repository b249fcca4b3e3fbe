-- Students of the sample course, %(first)s to %(last)s, as all daemons together would have written them: each has
-- passed some lessons from the start on, works on the next one, and has the videos of the passed ones. Of a few the
-- last video is pending, or needs the author.
create temp table new_students on commit drop as
  select n, md5('user' || n)::uuid as user_id, 900000000 + n as stepik_user_id, n * 31 %% 50 as passed
    from generate_series(%(first)s, %(last)s) n;

create temp table new_progress on commit drop as
  select s.*, l.lesson_id, l.steps, l.ordinal < s.passed as is_passed,
         case when l.ordinal < s.passed then cardinality(l.steps) when l.ordinal = s.passed then cardinality(l.steps) / 2 else 0 end as done,
         case when l.ordinal + 1 = s.passed and s.n %% 20 = 1 then 'requested' when l.ordinal + 1 = s.passed and s.n %% 20 = 2 then 'failed'
              when l.ordinal < s.passed then 'confirmed' end as grant_state
    from new_students s
   cross join (select lesson_id, row_number() over (order by module_position, lesson_position) - 1 as ordinal,
                      array(select step_id from learning.v_steps t where t.course_id = v.course_id and t.lesson_id = v.lesson_id
                             order by step_id) as steps
                 from learning.v_structure v where course_id = %(course)s) l
   order by s.n, l.ordinal;

insert into accounts.users (id, email, first_name, stepik_user_id, telegram_id, telegram_verified_at, locale, created_at)
  select user_id, 'student.' || n || '@example.org', 'Student ' || n, stepik_user_id,
         stepik_user_id + 6000000000, now(), 'en', now() - interval '40 days' from new_students;
insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at)
  select md5('session' || n)::uuid, sha256(encode(sha256(('token' || n)::bytea), 'hex')::bytea), user_id, 'code', now() + interval '30 days'
    from new_students;
insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_viewed, last_read_at, first_seen_at, in_first_sweep, discovery_source)
  select %(course)s, stepik_user_id, now() - interval '40 days', now() - interval '1 day', now(), now() - interval '40 days', false,
         user_id from new_students;
insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps,
    earliest_passed_at, latest_passed_at, seen_at, backfill, discovery_source)
  select %(course)s, stepik_user_id, lesson_id, is_passed, done, cardinality(steps), steps[done + 1:], p.at, p.at, p.at, false, user_id
    from new_progress left join (select now() - interval '2 days' as at) p on is_passed;
insert into access.students (user_id, stepik_user_id, linked_at)
  select user_id, stepik_user_id, now() - interval '40 days' from new_students;
insert into access.lesson_decisions (user_id, course_id, lesson_id, open, reason, detail)
  select user_id, %(course)s, lesson_id, is_passed, case when is_passed then 'passed' else 'not_passed' end,
         case when is_passed then 'All tasks in the lesson are passed.' else 'Unlocks when all tasks in the lesson are passed.' end
    from new_progress;
insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, stepik_user_id, state, cause, priority,
    attempts, earliest_passed_at, latest_passed_at, seen_at, queued_at, requested_at, confirmed_at, scopes, playable_scopes, videos)
  select gen_random_uuid(), user_id, %(course)s, lesson_id, m.subscription_code, m.boom_media, stepik_user_id, grant_state, 'on_pass',
         'fresh', 1, t.at, t.at, t.at, t.at, t.at, case when grant_state = 'confirmed' then t.at end,
         array[m.boom_media], playing.videos, playing.videos
    from new_progress join catalog.lesson_media m using (lesson_id) cross join (select now() - interval '2 days' as at) t
   cross join lateral (select case when grant_state = 'confirmed' then array[m.boom_media] else '{}' end as videos) playing
   where grant_state is not null and m.course_id = %(course)s;
insert into access.unlocks (user_id, course_id, lesson_id, basis, stepik_user_id, unlocked_at, is_sent)
  select user_id, %(course)s, lesson_id, 'passed', stepik_user_id, now() - interval '2 days', true
    from new_progress where grant_state is not null;
