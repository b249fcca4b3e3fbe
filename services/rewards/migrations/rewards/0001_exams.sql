-- Final exams, on which a certificate can depend. A student has the exam's own attempts, those that staff gave, and
-- those bought. The time of an attempt runs only while the student can save answers.

create table exams (
    exam_id uuid primary key,
    course_id bigint not null, -- staff who may change this course may change the exam
    title text not null,
    questions_per_attempt integer not null check (questions_per_attempt > 0), -- questions in one attempt
    minutes integer not null check (minutes > 0),
    pass_percent integer not null check (pass_percent between 1 and 100),
    attempt_count integer not null check (attempt_count > 0), -- free attempts per student
    retake_wait_minutes integer not null check (retake_wait_minutes >= 0), -- between two attempts of one person
    created_at timestamptz not null default now()
);
create index exams_by_course on exams (course_id);

create table questions (
    question_id uuid primary key,
    exam_id uuid not null references exams on delete cascade,
    kind text not null check (kind in ('one', 'several', 'number', 'text')),
    text text not null, -- plain text with line breaks, never HTML
    -- one, several: [{"text": …, "is_correct": …}]. text: the accepted answers, [{"text": …, "is_correct": true}]. number:
    -- [{"text": "3.14", "is_correct": true, "tolerance": "0.01"}].
    options jsonb not null,
    option_order text not null default 'shuffled' -- the last three keep the order, and label the options
        check (option_order in ('shuffled', 'fixed', 'latin', 'cyrillic', 'digits')),
    is_case_sensitive boolean not null default false,
    step_id bigint, -- the Stepik step that the question was taken from
    lesson_id bigint, -- the lesson to review after a failed attempt
    position bigint generated always as identity, -- the order in which the author added them
    updated_at timestamptz not null default now(), -- answers of earlier attempts say nothing about it
    created_at timestamptz not null default now()
);
create index questions_by_exam on questions (exam_id);

create table exam_attempts (
    attempt_id uuid primary key,
    exam_id uuid not null references exams on delete cascade,
    user_id uuid not null,
    -- [{"question_id", "kind", "text", "options"}] as they were drawn and shuffled: a later edit changes no attempt.
    questions jsonb not null,
    pass_percent integer not null,
    started_at timestamptz not null default now(),
    ends_at timestamptz not null,
    submitted_at timestamptz, -- null: open
    correct_count integer, -- null: open
    is_passed boolean, -- null: open
    is_preview boolean not null default false, -- a staff preview, which does not count
    order_id uuid, -- the purchase of this attempt; null: one of the exam's own attempts
    stepik_user_id bigint, -- at the start: the free attempt is used for each account that links this id later
    extra_time interval not null default '0' -- the time of outages, which ends_at includes
);
create unique index exam_attempts_open on exam_attempts (exam_id, user_id) where submitted_at is null;
create index exam_attempts_by_user on exam_attempts (user_id, exam_id);
create index exam_attempts_by_stepik_id on exam_attempts (stepik_user_id, exam_id);
-- A person's attempts begin one after the other, under an advisory lock, so no attempt is used twice.
create index exam_attempts_by_order on exam_attempts (order_id, exam_id) where order_id is not null;

create table answers (
    attempt_id uuid not null references exam_attempts on delete cascade,
    ordinal integer not null, -- the question's index in sittings.questions, from 0
    question_id uuid not null,
    given jsonb not null, -- one, several: the options' indexes as drawn; text, number: a string
    is_correct boolean, -- null until the attempt is submitted
    version bigint not null default 0, -- of two writes the one with the higher number stays
    answered_at timestamptz not null default now(),
    primary key (attempt_id, ordinal)
);

-- Attempts that the staff gave to a person, beside those that everybody has and those that were bought.
create table extra_attempts (
    exam_id uuid not null references exams on delete cascade,
    user_id uuid not null,
    attempt_count integer not null check (attempt_count > 0),
    given_at timestamptz not null default now(), -- of the last one: a pause that began earlier is over
    primary key (exam_id, user_id)
);

-- What an erased account had used of an exam's own attempts. It counts for the person's next account, for a year.
create table retained_attempts (
    user_id uuid not null,
    exam_id uuid not null references exams on delete cascade,
    used_attempt_count integer not null,
    submitted_at timestamptz not null, -- of the last attempt, for the pause
    primary key (user_id, exam_id)
);

-- One row. While an attempt is open, each instance of the daemon renews heartbeat_at every second.
create table exam_clock (
    is_singleton boolean primary key default true check (is_singleton),
    heartbeat_at timestamptz not null,
    is_gateway_reachable boolean not null -- gateway_is_connected() was true when the last attempt began
);
insert into exam_clock (heartbeat_at, is_gateway_reachable) values (now(), false);

-- The last request for each course. learning.v_step_readings names the last one that was answered.
create table step_requests (
    course_id bigint primary key,
    request_id uuid not null,
    requested_at timestamptz not null default now()
);
