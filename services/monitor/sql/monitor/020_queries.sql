-- Queries that several of the daemon's statements share.
--
-- The planner inlines events_between() and daemon_liveness(). Keep each a single select in `language sql`, neither volatile
-- nor strict.

-- A page of the event log: after the first position, up to the second.
create or replace function events_between(after_xid xid8, after_seq bigint, last_xid xid8, last_seq bigint)
returns table (event jsonb, type text, data jsonb, recorded_at timestamptz) language sql stable as $$
    select event, event->>'type', event->'data', recorded_at from accounts.v_event_log
    where (xid, seq) > (after_xid, after_seq) and (xid, seq) <= (last_xid, last_seq) $$;

-- Why a daemon may not have answered the canary: it has no connection, or our request has not left. Always one row.
create or replace function daemon_liveness(daemon text) returns table (daemon_is_here boolean, is_unsent boolean)
language sql stable as $$
    select exists (select from pg_stat_activity where datname = current_database() and application_name = daemon),
        exists (select from monitor.outbox where created_at < now() - interval '2 seconds') $$;

-- The videos of the last 24 hours, with the seconds from the earliest moment that the pass may have happened.
create or replace view recent_videos as
    select course_id, extract(epoch from confirmed_at - coalesce(earliest_passed_at, latest_passed_at, seen_at))::double precision as seconds
    from grant_timings where confirmed_at > now() - interval '24 hours';
