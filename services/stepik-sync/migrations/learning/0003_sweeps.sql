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
    pages_skipped int not null default 0, -- among pages_done
    passes int not null default 0,
    finished_at timestamptz,
    outcome text check (outcome in ('good', 'failed', 'refused', 'abandoned')),
    is_requested boolean not null default false, -- somebody waits for it, so it never runs in the background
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

-- Credentials that Stepik has answered with a 429. A pause of everybody is in call_budgets.
create table credential_pauses (
    course_id bigint not null, -- 0: the application for signing in
    stepik_user_id bigint not null, -- 0: the application
    paused_until timestamptz not null,
    primary key (course_id, stepik_user_id)
);
