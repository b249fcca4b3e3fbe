-- Final exams, on which a certificate can depend. A student has the exam's own attempts, those that staff gave, and
-- those bought. The time of an attempt runs only while the student can save answers.

create table exams (
    exam_id uuid primary key,
    course_id bigint not null, -- staff who may change this course may change the exam
    title text not null,
    draw integer not null check (draw > 0), -- questions in one attempt
    minutes integer not null check (minutes > 0),
    pass_percent integer not null check (pass_percent between 1 and 100),
    tries integer not null check (tries > 0), -- free attempts per student
    pause_minutes integer not null check (pause_minutes >= 0), -- between two attempts of one person
    created_at timestamptz not null default now()
);
create index exams_by_course on exams (course_id);

create table questions (
    question_id uuid primary key,
    exam_id uuid not null references exams on delete cascade,
    kind text not null check (kind in ('one', 'several', 'number', 'text')),
    text text not null, -- plain text with line breaks, never HTML
    -- one, several: [{"text": …, "is_right": …}]. text: the accepted answers, [{"text": …, "is_right": true}]. number:
    -- [{"text": "3.14", "is_right": true, "tolerance": "0.01"}].
    options jsonb not null,
    option_order text not null default 'shuffled' -- the last three keep the order, and label the options
        check (option_order in ('shuffled', 'fixed', 'latin', 'cyrillic', 'digits')),
    is_case_sensitive boolean not null default false,
    step_id bigint, -- the Stepik step that the question was taken from
    lesson_id bigint, -- the lesson to review after a failed attempt
    position bigint generated always as identity, -- the order in which the author added them
    changed_at timestamptz not null default now(), -- answers of earlier attempts say nothing about it
    created_at timestamptz not null default now()
);
create index questions_by_exam on questions (exam_id);

create table sittings (
    sitting_id uuid primary key,
    exam_id uuid not null references exams on delete cascade,
    user_id uuid not null,
    -- [{"question_id", "kind", "text", "options"}] as they were drawn and shuffled: a later edit changes no attempt.
    questions jsonb not null,
    pass_percent integer not null,
    started_at timestamptz not null default now(),
    ends_at timestamptz not null,
    handed_in_at timestamptz, -- null: open
    right_count integer, -- null: open
    is_passed boolean, -- null: open
    is_trial boolean not null default false, -- a staff preview, which does not count
    order_id uuid, -- the purchase of this attempt; null: one of the exam's own attempts
    stepik_user_id bigint, -- at the start: the free attempt is used for each account that links this id later
    given_back interval not null default '0' -- the time of outages, which ends_at includes
);
create unique index sittings_open on sittings (exam_id, user_id) where handed_in_at is null;
create index sittings_by_user on sittings (user_id, exam_id);
create index sittings_by_stepik_id on sittings (stepik_user_id, exam_id);
-- A person's attempts begin one after the other, under an advisory lock, so no attempt is used twice.
create index sittings_by_order on sittings (order_id, exam_id) where order_id is not null;

create table answers (
    sitting_id uuid not null references sittings on delete cascade,
    nth integer not null, -- the question's index in sittings.questions, from 0
    question_id uuid not null,
    given jsonb not null, -- one, several: the options' indexes as drawn; text, number: a string
    is_right boolean, -- null until the attempt is submitted
    version bigint not null default 0, -- of two writes the one with the higher number stays
    answered_at timestamptz not null default now(),
    primary key (sitting_id, nth)
);

-- Attempts that the staff gave to a person, beside those that everybody has and those that were bought.
create table given_tries (
    exam_id uuid not null references exams on delete cascade,
    user_id uuid not null,
    tries integer not null check (tries > 0),
    given_at timestamptz not null default now(), -- of the last one: a pause that began earlier is over
    primary key (exam_id, user_id)
);

-- What an erased account had used of an exam's own attempts. It counts for the person's next account, for a year.
create table retained_attempts (
    user_id uuid not null,
    exam_id uuid not null references exams on delete cascade,
    used integer not null,
    handed_in_at timestamptz not null, -- of the last attempt, for the pause
    primary key (user_id, exam_id)
);

-- One row. While an attempt is open, each instance of the daemon renews beat_at every second.
create table exam_clock (
    is_only boolean primary key default true check (is_only),
    beat_at timestamptz not null,
    sees_gateway boolean not null -- gateway_is_connected() was true when the last attempt began
);
insert into exam_clock (beat_at, sees_gateway) values (now(), false);

-- The last request for each course. learning.v_step_readings names the last one that was answered.
create table step_requests (
    course_id bigint primary key,
    request_id uuid not null,
    asked_at timestamptz not null default now()
);

-- A row for each bought attempt that no attempt has used.
create function unused_paid_attempts(exam uuid, person uuid) returns table (order_id uuid) language sql stable as $$
    select b.order_id
    from accounts.v_bought_goods b, generate_series(1, b.quantity - b.returned
        - (select count(*) from rewards.sittings s where s.order_id = b.order_id and s.exam_id = exam))
    where b.user_id = person and b.item_id = exam and (b.until is null or b.until > now())
$$;

create function free_attempts_left(exam uuid, person uuid) returns integer language sql stable as $$
    select greatest(0, e.tries
        + (select coalesce(sum(g.tries), 0)::integer from rewards.given_tries g where g.exam_id = exam and g.user_id = any (p.ids))
        - (select coalesce(sum(r.used), 0)::integer from rewards.retained_attempts r where r.exam_id = exam and r.user_id = any (p.ids))
        - (select count(*)::integer from rewards.sittings s
        where s.exam_id = exam and s.order_id is null and not s.is_trial and (s.user_id = any (p.ids)
            or s.stepik_user_id = (select a.stepik_user_id from accounts.v_students a where a.user_id = person))))
    from rewards.exams e, (select array_agg(other_id) as ids from accounts.v_same_person where user_id = person) p
    where e.exam_id = exam
$$;

create function attempts_left(exam uuid, person uuid) returns integer language sql stable as $$
    select rewards.free_attempts_left(exam, person) + (select count(*)::integer from rewards.unused_paid_attempts(exam, person))
$$;

create function gateway_is_connected() returns boolean language sql stable as $$
    select exists (select from pg_stat_activity where datname = current_database() and application_name = 'web-gateway')
$$;

-- How long an attempt has gone without a heartbeat at `moment`, if that is an outage. The grace period covers shorter
-- gaps.
create function outage_duration(started_at timestamptz, beat_at timestamptz, moment timestamptz) returns interval
language sql immutable as $$
    select case when moment - greatest(started_at, beat_at) > interval '3 seconds'
        then moment - greatest(started_at, beat_at) else interval '0' end
$$;

-- Attempts with an outage counted that no heartbeat has ended yet. So an answer that comes before the first heartbeat
-- is in time.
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
        then outage_duration(s.started_at, c.beat_at, statement_timestamp()) else interval '0' end as outage) o
    cross join lateral (select s.ends_at + o.outage as ends_at) t;

-- A person's own answers, without what would reveal the correct ones.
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

create view given_tries_personal_data as
    select g.user_id, jsonb_build_object('exam', e.title, 'given_tries', g.tries, 'given_at', g.given_at) as data,
        null::bigint[] as courses
    from given_tries g join exams e using (exam_id);
