-- Whether events get lost, whether the student's path works from end to end, and how fast videos unlock.

-- The event log cursor. It starts at the current end of the log.
create table event_log_cursor (
    is_singleton boolean primary key default true check (is_singleton),
    xid xid8 not null,
    seq bigint not null
);
insert into event_log_cursor (xid, seq) values (pg_snapshot_xmin(pg_current_snapshot()), 0);

-- Events that came into a queue, and those that people have dropped from its dead letters.
create table queue_counts (
    queue text not null,
    hour timestamptz not null,
    received_count int not null default 0,
    dropped_count int not null default 0,
    primary key (queue, hour)
);

-- Events whose work has left no trace yet. Rows live for moments.
create table pending_events (
    event_id uuid not null,
    queue text not null,
    type text not null,
    arrived_at timestamptz not null,
    course_id bigint,
    lesson_id bigint,
    stepik_user_id bigint,
    request_id uuid,
    dead_lettered_at timestamptz, -- it was among the dead letters at that time
    resynced_at timestamptz, -- when monitor asked to check the student of a lost pass again
    primary key (event_id, queue)
);

-- Timestamps of videos unlocked by passed lessons. Contains no names.
create table grant_timings (
    grant_id uuid primary key,
    course_id bigint not null,
    lesson_id bigint not null,
    earliest_passed_at timestamptz,
    latest_passed_at timestamptz,
    seen_at timestamptz not null,
    requested_at timestamptz,
    confirmed_at timestamptz not null,
    notified_at timestamptz,
    exported_at timestamptz -- exported to the trace collector
);
create index grant_timings_by_time on grant_timings (confirmed_at);

-- Canary runs. A run entitles the canary student to a lesson until the run locks it again.
create table canary_runs (
    run_id uuid primary key, -- also the ID of the sync request
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint, -- null: there is no video to try
    started_at timestamptz not null default now(),
    opened_at timestamptz,
    closed_at timestamptz,
    ended_at timestamptz,
    component text not null default '', -- the component that failed
    detail text not null default ''
);
create index canary_runs_by_time on canary_runs (started_at);
create index canary_runs_open on canary_runs (user_id) where opened_at is not null and closed_at is null;

-- Outages that affected students.
create table outages (
    part text not null,
    started_at timestamptz not null default now(),
    ended_at timestamptz,
    primary key (part, started_at)
);
create unique index outages_open on outages (part) where ended_at is null;
