-- Why: the time of a sitting runs only while the student can save answers (decision 77).

-- One row. While a sitting is open, each instance of the daemon renews beat_at every second.
create table exam_clock (
    is_only      boolean primary key default true check (is_only),
    beat_at      timestamptz not null,
    sees_gateway boolean not null -- gateway_is_connected() was true when the last sitting began
);
insert into exam_clock (beat_at, sees_gateway) values (now(), false);

create function gateway_is_connected() returns boolean language sql stable as $$
    select exists (select from pg_stat_activity where datname = current_database() and application_name = 'web-gateway')
$$;

-- How long a sitting has gone without a beat at `moment`, if that is an outage. The grace covers shorter gaps.
create function outage_of(started_at timestamptz, beat_at timestamptz, moment timestamptz) returns interval
language sql immutable as $$
    select case when moment - greatest(started_at, beat_at) > interval '3 seconds'
        then moment - greatest(started_at, beat_at) else interval '0' end
$$;

-- Sittings with an outage counted that no beat has ended yet. So an answer that comes before the first beat is in time.
create view timed_sittings as
    select s.sitting_id, s.exam_id, s.user_id, s.is_trial, s.started_at, t.ends_at, s.handed_in_at,
        s.handed_in_at is null and statement_timestamp() <= t.ends_at + interval '5 seconds' as is_open,
        case when s.handed_in_at is null
            then greatest(0, extract(epoch from t.ends_at - statement_timestamp()) * 1000) else 0 end::bigint as ms_left,
        extract(epoch from s.given_back + o.outage)::integer as given_back_seconds,
        jsonb_array_length(s.questions) as question_count, s.pass_percent, s.right_count, s.is_passed
    from sittings s
    cross join exam_clock c
    cross join lateral (select case when s.handed_in_at is null
        then outage_of(s.started_at, c.beat_at, statement_timestamp()) else interval '0' end as outage) o
    cross join lateral (select s.ends_at + o.outage as ends_at) t;

-- A person's own answers, without what would tell the right ones.
create view sittings_personal_data as
    select s.user_id, jsonb_build_object('exam', e.title, 'started_at', s.started_at, 'handed_in_at', s.handed_in_at,
        'questions', jsonb_array_length(s.questions), 'right', s.right_count, 'is_passed', s.is_passed,
        'stepik_user_id', s.stepik_user_id,
        'answers', (
            select jsonb_agg(jsonb_build_object('question', s.questions -> a.nth -> 'text',
                'answer', case when jsonb_typeof(a.given) = 'string' then a.given else (
                    select jsonb_agg(s.questions -> a.nth -> 'options' -> picked::integer -> 'text')
                    from jsonb_array_elements(a.given) picked) end) order by a.nth)
            from answers a where a.sitting_id = s.sitting_id)) as data,
        array[e.course_id] as courses
    from sittings s join exams e using (exam_id);
