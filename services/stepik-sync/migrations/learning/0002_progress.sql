-- Enrolments and student progress.

-- One row per student of a course, the teachers left out. `results_digest` recognises a row of course-grades that says
-- the same as last time; null: read it again whatever it says (a decision is outstanding). Every sweep rewrites
-- last_read_at of every row: free space on the page keeps that a heap-only update, and no index may be put on a column
-- that changes so often.
create table enrollments (
    course_id bigint not null,
    stepik_user_id bigint not null,
    date_joined timestamptz,
    last_viewed timestamptz,
    results_digest bytea, -- XXH3-128 of the raw results object
    layout bytea, -- which steps the row lists, see row_layouts; null: none
    last_read_at timestamptz not null, -- last byte of the response, by the database's clock
    first_seen_at timestamptz not null,
    in_first_sweep boolean not null, -- found by the course's first sweep
    discovery_source uuid not null, -- the transaction that inserted it, which publishes student_enrolled
    left_at timestamptz, -- Stepik said that there is no row (any more)
    unconnected_since timestamptz, -- the course needs the student's own token, and there is none
    is_teacher boolean not null default false, -- staff of the course: no progress is kept
    -- The start for counting days in the course, if it differs from date_joined: a returning student continues where
    -- they stopped, so the time away is added.
    effective_joined_at timestamptz,
    -- The input of the polling policy (domain/polling_policy.hpp).
    results_changed_at timestamptz, -- the last sync that showed the student at work
    tasks_left int, -- in the lesson that they were working on
    polled_at timestamptz, -- the end of the last planned sync, even if it failed or found no row
    poll_not_before timestamptz not null default '-infinity', -- after a failed sync
    poll_backoff double precision not null default 1, -- inactive_backoff()
    has_solved_last_task boolean not null default false, -- of the unpassed lesson that they were working on
    read_requested_at timestamptz, -- by the student's last request or submission
    is_awaited boolean not null default false, -- no read has succeeded since
    primary key (course_id, stepik_user_id)
) with (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.1);
-- Authors' pages count who has studied today and who has left, without reading every student.
create index enrollments_by_visit on enrollments (course_id, last_viewed);
create index enrollments_by_student on enrollments (stepik_user_id);
create index enrollments_left on enrollments (course_id) where left_at is not null;
create index enrollments_requested on enrollments (course_id, read_requested_at) where read_requested_at is not null;
create index enrollments_awaited on enrollments (course_id) where is_awaited;
create index enrollments_active on enrollments (course_id, results_changed_at) where results_changed_at is not null;

-- The sets of steps that rows list. All rows of a course usually share one; an edit makes a second. Their union over
-- the rows of a sweep says which steps of the structure no row has.
create table row_layouts (
    course_id bigint not null,
    layout bytea not null, -- XXH3-128 of the sorted step ids
    step_ids bigint[] not null,
    primary key (course_id, layout)
);

create table lesson_progress (
    course_id bigint not null,
    stepik_user_id bigint not null,
    lesson_id bigint not null,
    passed boolean not null, -- never goes back
    steps_passed int not null,
    steps_total int not null,
    missing_steps bigint[] not null,
    earliest_passed_at timestamptz, -- the pass lies between these two
    latest_passed_at timestamptz,
    seen_at timestamptz,
    backfill boolean not null,
    discovery_source uuid, -- the transaction that set `passed`, which publishes lesson_passed
    primary key (course_id, stepik_user_id, lesson_id)
) with (fillfactor = 85);
-- Statistics and broadcast audiences read a large course's passes from these two alone, without the table.
create index lesson_progress_passed on lesson_progress (course_id, lesson_id, stepik_user_id) where passed;
create index lesson_progress_passed_by_student on lesson_progress (course_id, stepik_user_id, lesson_id)
    include (passed, latest_passed_at) where passed;

-- The current tokens of each connection in accounts.v_stepik_tokens. The encrypted columns are null until the first
-- refresh: until then the tokens from the sign-in are used.
create table student_tokens (
    stepik_user_id bigint primary key,
    connection_id uuid not null, -- changes each time the student connects
    connected_at timestamptz not null,
    refresh_count int not null default 0, -- with connection_id, the version of the tokens
    access_token_ciphertext bytea,
    refresh_token_ciphertext bytea,
    expires_at timestamptz, -- of the access token
    refresh_claimed_until timestamptz,
    lost_at timestamptz -- Stepik rejected the refresh token, so the student must connect again
);

-- What the syncs with a student's own token have found so far.
create table token_readings (
    course_id bigint not null,
    stepik_user_id bigint not null,
    passed_steps bigint[] not null, -- never requested again
    enrollment_checked_at timestamptz,
    primary key (course_id, stepik_user_id)
);

-- "Refresh progress" requests for one student. The request's id makes a duplicate message harmless.
create table sync_requests (
    request_id uuid primary key,
    course_id bigint not null,
    stepik_user_id bigint not null,
    requested_by text not null,
    requested_at timestamptz not null default now(),
    finished_at timestamptz,
    outcome text check (outcome in ('checked', 'cooldown', 'not_enrolled', 'failed')),
    detail text,
    check ((finished_at is null) = (outcome is null))
);
create index sync_requests_open on sync_requests (requested_at) where finished_at is null;
create index sync_requests_student on sync_requests (course_id, stepik_user_id, requested_at);

-- When a student was last refreshed, and by which request: the cooldown.
create table student_checks (
    course_id bigint not null,
    stepik_user_id bigint not null,
    request_id uuid not null,
    requested_at timestamptz not null,
    primary key (course_id, stepik_user_id)
);

-- Students of a course, or accounts linked to a Stepik ID, whom the last sweep did not list.
create table lookups (
    course_id bigint not null,
    stepik_user_id bigint not null,
    was_enrolled boolean not null, -- previously enrolled: looked up before those who may never have been
    due_at timestamptz not null,
    not_found_count int not null default 0, -- consecutive responses without a row
    claimed_until timestamptz,
    primary key (course_id, stepik_user_id)
);
create index lookups_next on lookups (isfinite(due_at), was_enrolled desc, not_found_count, due_at);

-- Accounts without a Stepik ID, in each course whose students they may be.
create table email_lookups (
    user_id uuid not null,
    course_id bigint not null,
    account_updated_at timestamptz not null, -- when the account was changed last: a new email restarts the lookup
    due_at timestamptz not null default now(),
    not_found_count int not null default 0,
    claimed_until timestamptz,
    looked_up_at timestamptz,
    outcome text check (outcome in ('found', 'not_found', 'several', 'unclear')), -- unclear: one inexact match
    stepik_user_id bigint, -- who was found
    primary key (user_id, course_id),
    check ((looked_up_at is null) = (outcome is null))
);
create index email_lookups_next on email_lookups (not_found_count, due_at desc);

create index enrollments_unconnected on enrollments (course_id) where unconnected_since is not null;
