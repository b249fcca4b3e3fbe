-- Views and functions over the tables of migrations/monitor/0001_monitor.sql.

-- A school that enables monitor later sees its last day's figures at once. These videos bypass the event log, so they
-- reach neither the counters behind the alerts nor the trace collector.
insert into grant_timings (grant_id, course_id, lesson_id, earliest_passed_at, latest_passed_at, seen_at, requested_at, confirmed_at, exported_at)
    select grant_id, course_id, lesson_id, earliest_passed_at, latest_passed_at, seen_at, requested_at, confirmed_at, now()
    from access.v_grants
    where priority = 'fresh' and seen_at is not null and confirmed_at > now() - interval '24 hours'
        and coalesce(earliest_passed_at, seen_at) > confirmed_at - interval '1 day'
        and not exists (select from grant_timings)
    on conflict do nothing;

-- The entitlement expires even if no instance ends it.
create or replace view v_entitlements as
    select user_id, course_id, lesson_id, opened_at as since, opened_at + interval '10 minutes' as until, 'canary' as source,
           false as follows_unlock_rules, null::text as cause
    from canary_runs where opened_at is not null and closed_at is null;

-- An outage concerns every author, so Today shows it.
create or replace view v_today as
    select 'outages' as kind, null::bigint[] as courses, started_at as since, '/admin/problems' as path,
           null::text as currency, null::bigint as amount, null::text as title, null::text as time_zone, false as is_at_venue
    from outages where ended_at is null;

-- The canary student gets no certificate, and is on no leaderboard or list of contacts.
create or replace view v_canary as select user_id from canary_runs order by started_at desc limit 1;
