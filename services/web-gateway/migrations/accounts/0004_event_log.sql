-- Every domain event, once, in an order that a reader can follow without missing a transaction that commits late: by
-- (xid, seq), and only rows whose xid is below pg_snapshot_xmin(pg_current_snapshot()).

create table event_log (
    seq bigint generated always as identity primary key,
    xid xid8 not null default pg_current_xact_id(),
    event_id uuid not null,
    event jsonb not null, -- the whole CloudEvents envelope
    recorded_at timestamptz not null default now(),
    -- Taken out of the event where it has them, to find a student's trail without reading the log.
    type text not null,
    course_id bigint,
    lesson_id bigint,
    stepik_user_id bigint,
    user_id uuid
);
-- A message delivered twice is one row.
create unique index event_log_event_id_key on event_log (event_id);
create index event_log_in_order on event_log (xid, seq);
create index event_log_by_age on event_log (recorded_at);
create index event_log_by_stepik_user on event_log (stepik_user_id, course_id) where stepik_user_id is not null;
create index event_log_by_user on event_log (user_id) where user_id is not null;
-- What has changed in a course since a page was read.
create index event_log_of_courses on event_log (course_id, recorded_at) where stepik_user_id is null and user_id is null;
-- Passes observed live; backfilled passes say nothing about a particular day.
create index event_log_passes on event_log (recorded_at) include (course_id, stepik_user_id, lesson_id)
    where type = 'lesson_passed' and event->'data'->>'backfill' = 'false';
