-- Whether events get lost, whether the student's path works from end to end, and how fast videos unlock.

-- The event log cursor. It starts at the current end of the log.
create table place_in_log (
    is_the_one boolean primary key default true check (is_the_one),
    xid xid8 not null,
    seq bigint not null
);
insert into place_in_log (xid, seq) values (pg_snapshot_xmin(pg_current_snapshot()), 0);

-- Events that came into a queue, and those that people have dropped from its dead letters.
create table arrivals (
    queue text not null,
    hour timestamptz not null,
    came int not null default 0,
    dropped int not null default 0,
    primary key (queue, hour)
);

-- Events whose work has left no trace yet. Rows live for moments.
create table awaited (
    event_id uuid not null,
    queue text not null,
    type text not null,
    came_at timestamptz not null,
    course_id bigint,
    lesson_id bigint,
    stepik_user_id bigint,
    request_id uuid,
    parked_at timestamptz, -- it was among the dead letters at that time
    helped_at timestamptz, -- when monitor asked to check the student of a lost pass again
    primary key (event_id, queue)
);

-- Timestamps of videos unlocked by passed lessons. Contains no names.
create table videos (
    grant_id uuid primary key,
    course_id bigint not null,
    lesson_id bigint not null,
    passed_after timestamptz,
    passed_before timestamptz,
    seen_at timestamptz not null,
    asked_at timestamptz,
    confirmed_at timestamptz not null,
    told_at timestamptz,
    exported_at timestamptz -- exported to the trace collector
);
create index videos_by_time on videos (confirmed_at);

-- A school that enables monitor later sees its last day's figures at once. These videos bypass the event log, so they
-- reach neither the counters behind the alerts nor the trace collector.
insert into videos (grant_id, course_id, lesson_id, passed_after, passed_before, seen_at, asked_at, confirmed_at, exported_at)
    select grant_id, course_id, lesson_id, passed_after, passed_before, seen_at, asked_at, confirmed_at, now()
    from access.v_grants
    where lane = 'fresh' and seen_at is not null and confirmed_at > now() - interval '24 hours'
        and coalesce(passed_after, seen_at) > confirmed_at - interval '1 day';

-- Canary runs. A run entitles the canary student to a lesson until the run locks it again.
create table rounds (
    round_id uuid primary key, -- also the ID of the sync request
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint, -- null: there is no video to try
    began_at timestamptz not null default now(),
    opened_at timestamptz,
    closed_at timestamptz,
    ended_at timestamptz,
    piece text not null default '', -- the component that failed
    detail text not null default ''
);
create index rounds_by_time on rounds (began_at);
create index rounds_open on rounds (user_id) where opened_at is not null and closed_at is null;

-- Outages that affected students.
create table outages (
    part text not null,
    began_at timestamptz not null default now(),
    ended_at timestamptz,
    primary key (part, began_at)
);
create unique index outages_open on outages (part) where ended_at is null;

-- The entitlement expires even if no instance ends it.
create view v_entitlements as
    select user_id, course_id, lesson_id, opened_at as since, opened_at + interval '10 minutes' as until, 'canary' as source,
           false as by_rule, null::text as cause
    from rounds where opened_at is not null and closed_at is null;

-- An outage concerns every author, so Today shows it.
create view v_today as
    select 'outages' as kind, null::bigint[] as courses, began_at as since, '/admin/trouble' as path,
           null::text as currency, null::bigint as amount, null::text as title, null::text as time_zone, false as is_at_venue
    from outages where ended_at is null;

-- The canary student gets no certificate and is on no leaderboard.
create view v_canary as select user_id from rounds order by began_at desc limit 1;
