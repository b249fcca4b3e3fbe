-- Views and functions over the tables of migrations/stage/0005_recordings.sql.

create or replace function queue_recording() returns trigger language plpgsql as $$
begin
    insert into stage.recordings (show_id) values (new.show_id) on conflict (show_id) do update
        set state = 'pending', stream_ended_at = excluded.stream_ended_at, problem = null, attempt_count = 0, retry_at = null, deletion_warned_at = null,
            is_notified = false, last_notified_user_id = null;
    return null;
end $$;
create or replace trigger queue_recording_on_end after update of state on streams
    for each row when (old.state <> 'ended' and new.state = 'ended' and new.started_at is not null)
    execute function queue_recording();

create or replace function paused_times() returns tstzmultirange language sql stable as $$
    select coalesce(range_agg(tstzrange(started_at, ended_at)), '{}') from stage.recording_pauses
$$;

-- When a show was live: no rehearsal, and nothing after the end.
create or replace function aired_times(show uuid) returns tstzmultirange language sql stable as $$
    select coalesce(range_agg(tstzrange(at, next_at)), '{}')
    from (select state, at, lead(at) over (order by at) as next_at from stage.stream_states where show_id = show) h
    where state in ('live', 'interrupted')
$$;

-- The times whose segments a show's recording still needs, in seconds since 1970. Segments of a show that is unknown
-- here, as after a restored backup, are kept for a week.
create or replace function times_to_record(show uuid) returns table (begins float8, ends float8, follows_preview boolean)
language sql stable as $$
    select extract(epoch from lower(t))::float8, extract(epoch from coalesce(upper(t), now() + interval '1 day'))::float8,
        exists (select from stage.stream_states where show_id = show and at = lower(t) and state = 'live')
    from unnest(case when exists (select from stage.streams where show_id = show) then stage.aired_times(show)
            else tstzmultirange(tstzrange(now() - interval '7 days', null)) end
        - stage.paused_times()
        - tstzmultirange(tstzrange(null, coalesce((select concatenated_until from stage.recordings where show_id = show), '-infinity')))) t
    order by 1
$$;

-- When the last access to a show's recording expires.
create or replace function recording_access_end(show uuid) returns timestamptz language plpgsql stable
set plan_cache_mode = force_generic_plan as $$
begin
    return (select s.ended_at + make_interval(days => coalesce(
        (select max(recording_days) from tickets.v_stream_rights r where r.show_id = show), 0))
    from stage.streams s where s.show_id = show);
end $$;

-- Records the free disk space, and returns whether recording is paused and whether there is work. A pause begins when
-- `is_full`, and ends when `has_room`; between the two nothing changes.
create or replace function poll_recorder_status(hours integer, is_full boolean, has_room boolean)
returns table (is_paused boolean, has_files_work boolean, has_notifications boolean, has_upload boolean) language plpgsql as $$
begin
    insert into stage.recording_disk (hours_left) select hours
        where not exists (select from stage.recording_disk where hours_left = hours)
        on conflict (is_singleton) do update set hours_left = hours;
    insert into stage.recording_pauses select where is_full on conflict do nothing;
    update stage.recording_pauses set ended_at = clock_timestamp() where ended_at is null and has_room;
    return query select exists (select from stage.recording_pauses where ended_at is null),
        exists (select from stage.recordings where state in ('pending', 'joining') or retry_at <= now() or not is_cleaned_up),
        exists (select from stage.recordings where state = 'ready' and not is_notified)
            or exists (select from stage.recordings where state in ('ready', 'failed')
                and delete_at <= now() + case when deletion_warned_at is null then interval '7 days' else '0' end),
        exists (select from catalog.v_uploads c left join stage.uploads u using (upload_id)
            where c.upload_url is not null and u.ended_at is null);
end $$;

create or replace function recordings_of_shows()
returns table (show_id uuid, course_id bigint, title text, state text, problem text, stream_ended_at timestamptz, version uuid)
language plpgsql stable security definer set search_path = stage, pg_temp as $$
#variable_conflict use_column
begin
    return query select r.show_id, s.course_id, s.title, r.state, r.problem, r.stream_ended_at, r.version
    from stage.recordings r join tickets.v_shows s using (show_id);
end $$;

-- web-gateway reads these two for an upload to Boomstream.
create or replace view v_recordings as select show_id, course_id, title, version from recordings_of_shows() where state = 'ready';

create or replace view v_sent_uploads as select upload_id, ended_at from uploads where ended_at is not null;

-- The disk concerns the shows that are live or begin within a week. It should hold the show and two hours more.
create or replace function shows_low_on_disk() returns table (course_id bigint, is_stopped boolean)
language plpgsql stable security definer set search_path = stage, pg_temp as $$
#variable_conflict use_column
begin
    return query select s.course_id, p.is_paused and s.state in ('live', 'interrupted')
    from (select (select hours_left from stage.recording_disk) as hours_left,
        exists (select from stage.recording_pauses where ended_at is null) as is_paused) p, stage.live_shows() s
    where (p.is_paused or p.hours_left < 24) and s.state <> 'ended'
        and (s.state in ('live', 'interrupted') or s.starts_at < now() + interval '7 days' and s.ends_at > now())
        and (p.is_paused or make_interval(hours => p.hours_left - 2) < s.ends_at - greatest(s.starts_at, now()));
end $$;

create or replace view recording_problems as
    select case when is_stopped then 'recording_stopped' else 'recording_disk' end as kind, course_id,
        null::uuid as user_id, null::timestamptz as since, count(*) as n, null::bigint as people, null::text as detail,
        null::jsonb as reasons
    from shows_low_on_disk() group by is_stopped, course_id
    union all select 'recording_failed', course_id, null, min(stream_ended_at), count(*), null, string_agg(title, ', '), null
    from recordings_of_shows() where problem in ('storage_full', 'broken') group by course_id;
