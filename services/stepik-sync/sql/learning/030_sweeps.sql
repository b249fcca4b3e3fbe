-- Views and functions over the tables of migrations/learning/0003_sweeps.sql.

-- The daemon evaluates each connection every few seconds. If it stops, the stored result is stale and only
-- readers can detect that, so the view reports it. Until its first evaluation, a new course is not `ok` and
-- has no problems.
create or replace view v_course_health as
    select c.course_id,
      coalesce(h.ok and j.fresh, false) as ok,
      case
        when j.fresh then coalesce(h.problems, '{}')
        else array_append(
          coalesce(h.problems, '{}'),
          'Student progress is not syncing: the sync service has not responded since '
            || coalesce(
              to_char(h.checked_at at time zone 'UTC', 'YYYY-MM-DD HH24:MI') || ' UTC',
              'the course was connected'
            )
            || '.'
        )
      end as problems,
      coalesce(h.token_state, 'unknown') as token_state,
      coalesce(h.can_view_grades, false) as can_view_grades,
      coalesce(h.has_learners_group, false) as has_learners_group,
      c.good_sweep_ended_at as last_good_sweep_at,
      c.structure_read_at as structure_synced_at,
      h.last_error,
      h.checked_at,
      case when s.finished_at is null then greatest(c.students, s.rows_read) else c.students end as students,
      coalesce(least(s.pages_done, coalesce(s.last_page, s.pages_expected)), 0) as pages_done,
      coalesce(s.last_page, s.pages_expected, 0) as pages_expected,
      coalesce(h.reasons, to_jsonb(h.problems), '[]') || case
        when j.fresh then '[]'
        when isfinite(h.checked_at) then jsonb_build_array(jsonb_build_object(
          'text', 'Student progress is not syncing: the sync service has not responded since {when}.',
          'times', jsonb_build_object('when', h.checked_at)
        ))
        else jsonb_build_array(jsonb_build_object(
          'text',
        'Student progress is not syncing: the sync service has not responded since the course was connected.'
        ))
      end as reasons,
      case
        when j.fresh then coalesce(h.problem_names, '{}')
        else array_append(h.problem_names, 'not_reported')
      end as problem_names,
      h.last_error_at
    from courses c
    left join course_health h using (course_id)
    cross join lateral (
      select coalesce(nullif(h.checked_at, '-infinity'), c.first_seen_at)
        > now() - interval '3 minutes' as fresh
    ) j
    left join lateral (
      select *
      from sweeps
      where course_id = c.course_id and c.progress_source = 'grade_book'
      order by started_at desc
      limit 1
    ) s on true;

-- The students whom Stepik has not shown us for three minutes, although we keep asking. The successes of other students
-- say nothing about them. An account that cannot be looked up by its email has no Stepik ID yet.
create or replace view unread_students as
    select course_id, stepik_user_id
    from (
      select * from enrollments where read_failures >= 3 and polled_at > last_read_at
      union
      select e.*
      from credential_pauses p
      join enrollments e using (course_id, stepik_user_id)
      where p.paused_until > now()
    ) failing
    where left_at is null and unconnected_since is null and last_read_at < now() - interval '3 minutes'
    union all
    select course_id, null
    from email_lookups
    where failing_since < now() - interval '3 minutes';

-- The kind says who can help: the author, nobody, or the operator.
create or replace view v_problems as
    select case
      when problem_names
        && '{unreadable_key,wrong_secret,token_refused,course_not_found,grade_book_not_visible}'
        then 'stepik'
      when problem_names && '{stepik_unreachable,student_tokens_failing}' then 'stepik_unavailable'
      when problem_names && '{structure_empty,students_missing,grade_book_empty}' then 'stepik'
      when 'not_reported' = any (problem_names) then 'sweeps_late'
      when 'rate_limited' = any (problem_names) then 'stepik_unavailable'
      when 'sweep_too_old' = any (problem_names) then 'sweeps_late'
      else 'stepik'
    end as kind,
      course_id, null::uuid as user_id, null::timestamptz as since, null::bigint as n,
      students as people, null as detail,
      coalesce(reasons, to_jsonb(problems)) as reasons
    from v_course_health
    where not ok and (problems <> '{}' or problem_names <> '{}')
    union all
    -- Sweeps and passes go through the broker, and a sweep is called late only after three of its intervals.
    select 'sweeps_late', course_id, null, null, null, students, null,
      jsonb_build_array(jsonb_build_object('text', 'The sync service cannot reach the message broker.'))
    from v_course_health
    where ok and (select created_at from outbox order by id limit 1) < now() - interval '3 minutes'
    union all
    select 'stepik_incomplete', course_id, null, null, null,
      nullif(greatest(skipped_pages * page_rows + skipped_rows, unread.students), 0), null,
      case when structure_failures >= 3 then
        jsonb_build_array(jsonb_build_object('text', 'We cannot read the lessons and tasks, so changes to them do not count yet.'))
      end
    from courses c
    cross join lateral (select count(*)::int as students from unread_students u where u.course_id = c.course_id) unread
    where skipped_pages + skipped_rows > 0
      or (unread.students > 0 or structure_failures >= 3)
        and course_id in (select course_id from course_health where ok) -- otherwise the whole course is reported
    union all
    select 'students_not_connected', course_id, null, min(unconnected_since), null, count(*)::int, null, null
    from v_unconnected_students
    group by course_id;
