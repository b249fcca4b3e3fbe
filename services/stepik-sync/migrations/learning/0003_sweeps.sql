-- Sweeps of the gradebook, and the health of each course's connection.

-- Queries join this row, so it must exist before the first call (libs/budget).
insert into call_budgets (provider) values ('stepik');

create table sweeps (
    sweep_id uuid primary key,
    course_id bigint not null,
    term bigint not null, -- of the leader that started or last adopted it
    is_first boolean not null, -- no sweep of the course had ended well before
    started_at timestamptz not null default now(),
    last_progress_at timestamptz not null default now(),
    pages_expected int not null,
    pages_scheduled int not null, -- pages 1…n have a row in sweep_pages
    pages_done int not null default 0,
    last_page int, -- known once a page said it is the last
    rows_read int not null default 0,
    rows_changed int not null default 0,
    rows_skipped int not null default 0,
    passes int not null default 0,
    finished_at timestamptz,
    outcome text check (outcome in ('good', 'failed', 'refused', 'abandoned')),
    check ((finished_at is null) = (outcome is null))
);
-- Two instances that both think they lead cannot both start a sweep.
create unique index sweeps_running on sweeps (course_id) where finished_at is null;
create index sweeps_latest on sweeps (course_id, started_at desc);

-- The pages of sweeps; removed when the course's next sweep begins.
create table sweep_pages (
    sweep_id uuid not null references sweeps on delete cascade,
    page int not null,
    claimed_by uuid, -- message that is being handled: no page is asked for twice at the same time
    claimed_until timestamptz,
    done_at timestamptz,
    failures int not null default 0,
    retry_at timestamptz default now(), -- the page waits for its turn from then on; null: its message is in progress
    sent_at timestamptz, -- when its last message was put into the outbox
    primary key (sweep_id, page)
) with (fillfactor = 70);
create index sweep_pages_retry on sweep_pages (retry_at) where done_at is null and retry_at is not null;

create table course_health (
    course_id bigint primary key,
    -- facts from the calls
    token_state text not null default 'unknown'
        check (token_state in ('unknown', 'ok', 'wrong_secret', 'refused', 'unreadable_key')),
    course_found boolean not null default true,
    can_view_grades boolean,
    has_learners_group boolean,
    failed_calls int not null default 0, -- in a row: no response, or none that could be used
    failing_since timestamptz,
    last_error text,
    last_error_at timestamptz,
    -- the evaluation of these facts
    ok boolean not null default false,
    problems text[] not null default '{}',
    problem_names text[] not null default '{}', -- the same as slugs, for metrics
    checked_at timestamptz not null default now(),
    reasons jsonb -- `problems` as phrases (texts/phrase.hpp)
);

-- The daemon evaluates each connection every few seconds. If it stops, the stored result is stale and only readers can
-- detect that, so the view reports it. Until its first evaluation, a new course is not `ok` and has no problems.
create view v_course_health as
    select c.course_id,
           coalesce(h.ok and j.fresh, false) as ok,
           case when j.fresh then coalesce(h.problems, '{}')
                else array_append(coalesce(h.problems, '{}'),
                    'Student progress is not syncing: the sync service has not responded since '
                    || coalesce(to_char(h.checked_at at time zone 'UTC', 'YYYY-MM-DD HH24:MI') || ' UTC',
                        'the course was connected') || '.')
           end as problems,
           coalesce(h.token_state, 'unknown') as token_state,
           coalesce(h.can_view_grades, false) as can_view_grades,
           coalesce(h.has_learners_group, false) as has_learners_group,
           c.good_sweep_ended_at as last_good_sweep_at,
           c.structure_read_at as last_structure_at,
           h.last_error,
           h.checked_at,
           case when s.finished_at is null then greatest(c.students, s.rows_read) else c.students end as students,
           coalesce(least(s.pages_done, coalesce(s.last_page, s.pages_expected)), 0) as pages_done,
           coalesce(s.last_page, s.pages_expected, 0) as pages_expected,
           coalesce(h.reasons, to_jsonb(h.problems), '[]') || case
               when j.fresh then '[]'
               when isfinite(h.checked_at) then jsonb_build_array(jsonb_build_object(
                   'text', 'Student progress is not syncing: the sync service has not responded since {when}.',
                   'times', jsonb_build_object('when', h.checked_at)))
               else jsonb_build_array(jsonb_build_object(
                   'text', 'Student progress is not syncing: the sync service has not responded since the course was connected.'))
           end as reasons,
           case when j.fresh then coalesce(h.problem_names, '{}') else array_append(h.problem_names, 'not_reported') end as problem_names
    from courses c
    left join course_health h using (course_id)
    cross join lateral (
        select coalesce(nullif(h.checked_at, '-infinity'), c.first_seen_at) > now() - interval '3 minutes' as fresh) j
    left join lateral (
        select * from sweeps where course_id = c.course_id and c.progress_source = 'grade_book'
        order by started_at desc limit 1) s on true;

-- The kind says who can help: the author, nobody, or the operator.
create view v_faults as
    select case when problem_names && '{unreadable_key,wrong_secret,token_refused,course_not_found,grade_book_not_visible}' then 'stepik'
                when 'stepik_unreachable' = any (problem_names) then 'stepik_away'
                when problem_names && '{sweep_too_old,not_reported}'
                    and not problem_names && '{structure_empty,students_missing}' then 'sweeps_late'
                else 'stepik' end as kind,
           course_id, null as user_id, null as since, null as n, students as people, null as detail,
           coalesce(reasons, to_jsonb(problems)) as reasons
    from v_course_health where not ok and (problems <> '{}' or problem_names <> '{}');
