-- Views and functions over the tables of migrations/rewards/0001_exams.sql.

-- A row for each bought attempt that no attempt has used.
create or replace function unused_paid_attempts(exam uuid, person uuid) returns table (order_id uuid) language sql stable as $$
    select b.order_id
    from accounts.v_bought_goods b, generate_series(1, b.quantity - b.returned
        - (select count(*) from rewards.exam_attempts s where s.order_id = b.order_id and s.exam_id = exam))
    where b.user_id = person and b.item_id = exam and (b.until is null or b.until > now())
$$;

create or replace function free_attempts_left(exam uuid, person uuid) returns integer language sql stable as $$
    select greatest(0, e.attempt_count
        + (select coalesce(sum(g.attempt_count), 0)::integer from rewards.extra_attempts g where g.exam_id = exam and g.user_id = any (p.ids))
        - (select coalesce(sum(r.used_attempt_count), 0)::integer from rewards.retained_attempts r where r.exam_id = exam and r.user_id = any (p.ids))
        - (select count(*)::integer from rewards.exam_attempts s
        where s.exam_id = exam and s.order_id is null and not s.is_preview and (s.user_id = any (p.ids)
            or s.stepik_user_id = (select a.stepik_user_id from accounts.v_students a where a.user_id = person))))
    from rewards.exams e, (select array_agg(other_id) as ids from accounts.v_same_person where user_id = person) p
    where e.exam_id = exam
$$;

create or replace function attempts_left(exam uuid, person uuid) returns integer language sql stable as $$
    select rewards.free_attempts_left(exam, person) + (select count(*)::integer from rewards.unused_paid_attempts(exam, person))
$$;

create or replace function gateway_is_connected() returns boolean language sql stable as $$
    select exists (select from pg_stat_activity where datname = current_database() and application_name = 'web-gateway')
$$;

-- How long an attempt has gone without a heartbeat at `moment`, if that is an outage. The grace period covers shorter
-- gaps.
create or replace function outage_duration(started_at timestamptz, heartbeat_at timestamptz, moment timestamptz) returns interval
language sql immutable as $$
    select case when moment - greatest(started_at, heartbeat_at) > interval '3 seconds'
        then moment - greatest(started_at, heartbeat_at) else interval '0' end
$$;

-- The attempts, with a still ongoing outage added to `ends_at`. So an answer that arrives after an outage, but before
-- the next heartbeat, is in time.
create or replace view timed_attempts as
    select s.attempt_id, s.exam_id, s.user_id, s.is_preview, s.started_at, t.ends_at, s.submitted_at,
        s.submitted_at is null and statement_timestamp() <= t.ends_at + interval '5 seconds' as is_open,
        case when s.submitted_at is null
            then greatest(0, extract(epoch from t.ends_at - statement_timestamp()) * 1000) else 0 end::bigint as remaining_ms,
        extract(epoch from s.extra_time + o.outage)::integer as extra_time_seconds,
        jsonb_array_length(s.questions) as question_count, s.pass_percent, s.correct_count, s.is_passed
    from exam_attempts s
    cross join exam_clock c
    cross join lateral (select case when s.submitted_at is null
        then outage_duration(s.started_at, c.heartbeat_at, statement_timestamp()) else interval '0' end as outage) o
    cross join lateral (select s.ends_at + o.outage as ends_at) t;

-- A person's own answers, without what would reveal the correct ones.
create or replace view attempts_personal_data as
    select s.user_id, jsonb_build_object('exam', e.title, 'started_at', s.started_at, 'submitted_at', s.submitted_at,
        'questions', jsonb_array_length(s.questions), 'right', s.correct_count, 'is_passed', s.is_passed,
        'stepik_user_id', s.stepik_user_id,
        'answers', (
            select jsonb_agg(jsonb_build_object('question', s.questions -> a.ordinal -> 'text',
                'answer', case when jsonb_typeof(a.given) = 'string' then a.given else (
                    select jsonb_agg(s.questions -> a.ordinal -> 'options' -> selected_options::integer -> 'text')
                    from jsonb_array_elements(a.given) selected_options) end) order by a.ordinal)
            from answers a where a.attempt_id = s.attempt_id)) as data,
        array[e.course_id] as courses
    from exam_attempts s join exams e using (exam_id);

create or replace view extra_attempts_personal_data as
    select g.user_id, jsonb_build_object('exam', e.title, 'extra_attempts', g.attempt_count, 'given_at', g.given_at) as data,
        null::bigint[] as courses
    from extra_attempts g join exams e using (exam_id);
