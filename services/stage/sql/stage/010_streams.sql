-- Views and functions over the tables of migrations/stage/0001_streams.sql.

-- Updates the timestamps and history when `state` changes. Ending a stream also revokes its key and encoder.
create or replace function record_stream_state() returns trigger language plpgsql as $$
begin
    new.state_since := now();
    new.ended_at := case when new.state = 'ended' then coalesce(new.ended_at, now()) end;
    new.started_at := case when new.state = 'live' then coalesce(new.started_at, now())
        when new.state <> 'waiting' then new.started_at end;
    new.scheduled_start_at := case when new.state not in ('waiting', 'rehearsal') then
        coalesce(new.scheduled_start_at, (select starts_at from tickets.v_shows where show_id = new.show_id)) end;
    if new.state = 'ended' then
        new.key_salt := gen_random_uuid();
        new.encoder_id := null;
    end if;
    insert into stage.stream_states (show_id, state) values (new.show_id, new.state);
    return new;
end $$;
create or replace trigger record_state_change before update of state on streams
    for each row when (old.state <> new.state) execute function record_stream_state();

-- A cancelled show is over at once, whatever its row says.
create or replace function live_shows() returns table (
    show_id uuid, number integer, course_id bigint, title text, starts_at timestamptz, ends_at timestamptz,
    time_zone text, poster_path text, is_cancelled boolean, state text, started_at timestamptz, ended_at timestamptz,
    venue text)
language sql stable as $$
    select s.show_id, s.number, s.course_id, s.title, s.starts_at, s.ends_at, s.time_zone, s.poster_path,
        s.state = 'cancelled', case when s.state = 'cancelled' then 'ended' else coalesce(t.state, 'waiting') end,
        t.started_at, coalesce(t.ended_at, case when s.state = 'cancelled' then s.updated_at end), s.venue
    from tickets.v_shows s left join stage.streams t using (show_id) where s.is_live
$$;

-- Only the author makes a stream live. After an interruption it resumes by itself.
create or replace function state_with_encoder(state text) returns text language sql immutable as $$
    select case state when 'waiting' then 'rehearsal' when 'interrupted' then 'live' else state end
$$;

create or replace function state_without_encoder(state text) returns text language sql immutable as $$
    select case state when 'live' then 'interrupted' when 'rehearsal' then 'waiting' else state end
$$;

-- Applies state transitions caused by time and by changes to the show.
create or replace function advance_stream_states() returns void language sql as $$
    with due as (
        select t.show_id, t.state as seen, case
            when s.state = 'cancelled' then 'ended'
            when t.state in ('interrupted', 'ended') and s.starts_at > greatest(t.scheduled_start_at, now() + interval '30 minutes')
                then 'waiting' -- the show was postponed
            when t.state = 'interrupted' and now() > greatest(t.state_since, s.starts_at) + interval '30 minutes' then 'ended'
            when s.is_live is not true then stage.state_without_encoder(t.state)
            else t.state end as state, s.is_live is true as is_live
        from stage.streams t left join tickets.v_shows s using (show_id)
        where t.state <> 'ended' or s.starts_at > now())
    update stage.streams t set state = d.state, encoder_id = case when d.is_live then t.encoder_id end
    from due d where d.show_id = t.show_id and t.state = d.seen and d.state <> d.seen
$$;

-- The origin has not responded. After five seconds of that, viewers have no video. The encoder stays allowed, in case
-- only the network path from here to the origin is broken.
create or replace function record_origin_outage() returns void language sql as $$
    update stage.origin_health set unresponsive_since = now() where unresponsive_since is null;
    update stage.streams set state = stage.state_without_encoder(state)
    from stage.origin_health
    where encoder_id is not null and state in ('live', 'rehearsal')
        and greatest(unresponsive_since, encoder_connected_at) < now() - interval '5 seconds'
$$;

-- Another worker under the same master process means a crash, whereas a restart resets the uptime. The uptime has whole
-- seconds, so a crash in the origin's first seconds is missed. Call this before the streams forget their encoders.
create or replace function record_origin_worker(pid bigint, uptime_seconds bigint, requested_at timestamptz) returns void
language plpgsql as $$
declare
    known stage.origin_health;
begin
    select * into known from stage.origin_health for update;
    if known.worker_seen_at > requested_at then
        return; -- another instance may have a newer response
    end if;
    if known.worker_pid <> pid and now() - make_interval(secs => uptime_seconds - 1) < known.worker_seen_at then
        insert into stage.origin_crashes (show_ids) values (array(select show_id from stage.streams
            where encoder_connected_at is not null or key_accepted_at > known.worker_seen_at - interval '2 seconds'));
    end if;
    update stage.origin_health set worker_pid = pid, worker_seen_at = now();
end $$;

-- Reconciles the streams with the origin's response, which was requested at `requested_at`. `seen` has an object for
-- each connection that sends: `name`, `client_id` and the first columns of `encoder_statistics`. Returns the
-- connections to drop.
create or replace function reconcile_with_origin(seen jsonb, requested_at timestamptz) returns table (name text, client_id bigint)
language plpgsql as $$
declare
    t record;
    found_one jsonb;
    is_hanging boolean;
begin
    update stage.origin_health set answered_at = now(), unresponsive_since = null;
    for t in select * from stage.streams where encoder_connected_at is not null order by show_id for no key update loop
        select e into found_one from jsonb_array_elements(seen) e where e->>'name' = t.show_id::text;
        if (found_one->>'client_id')::bigint = t.encoder_id then
            insert into stage.encoder_statistics as a (show_id, width, height, frame_rate, video_codec, audio_codec,
                kbit_per_second, keyframe_seconds, bytes, has_rare_video_profile, has_rare_audio_format, lag_seconds,
                is_slow, last_segment_ms)
            select t.show_id, width, height, frame_rate, video_codec, audio_codec, kbit_per_second, keyframe_seconds,
                bytes, has_rare_video_profile, has_rare_audio_format, lag_seconds, is_slow, last_segment_ms
            from jsonb_populate_record(null::stage.encoder_statistics, found_one)
            on conflict (show_id) do update set (width, height, frame_rate, video_codec, audio_codec, kbit_per_second,
                keyframe_seconds, bytes, last_data_at) = (excluded.width, excluded.height, excluded.frame_rate,
                excluded.video_codec, excluded.audio_codec, excluded.kbit_per_second, excluded.keyframe_seconds,
                excluded.bytes, case when a.bytes = excluded.bytes then a.last_data_at else now() end),
                has_rare_video_profile = excluded.has_rare_video_profile,
                has_rare_audio_format = excluded.has_rare_audio_format, lag_seconds = excluded.lag_seconds,
                is_slow = excluded.is_slow, last_segment_ms = excluded.last_segment_ms
            returning a.last_data_at < requested_at - interval '15 seconds' into is_hanging;
            -- The origin's own drop_idle_publisher misses a connection that has never sent a frame.
            update stage.streams set encoder_id = null, state = stage.state_without_encoder(state)
            where show_id = t.show_id and is_hanging;
            update stage.streams set state = stage.state_with_encoder(state)
            where show_id = t.show_id and not is_hanging and state in ('waiting', 'interrupted');
        elsif t.encoder_connected_at < requested_at - interval '5 seconds' then
            update stage.streams set state = stage.state_without_encoder(state)
            where show_id = t.show_id and encoder_id is not null;
            -- Until netcall_timeout has passed, an encoder may still wait for the response of its hook.
            update stage.streams set encoder_id = null, encoder_connected_at = null
            where show_id = t.show_id and found_one is null
                and (encoder_id is null or encoder_connected_at < requested_at - interval '30 seconds');
        end if;
    end loop;
    return query select e->>'name', (e->>'client_id')::bigint from jsonb_array_elements(seen) e
        where not exists (select from stage.streams u
            where u.encoder_id = (e->>'client_id')::bigint and u.show_id::text = e->>'name');
end $$;

-- `findings` name what the author should change; openapi.yaml lists the names.
create or replace view judged_arrivals as
    select a.show_id, width, height, nullif(frame_rate, 0) as frame_rate, video_codec, audio_codec, kbit_per_second,
        round(keyframe_seconds::numeric, 1)::double precision as keyframe_seconds, round(peak_db)::integer as peak_db,
        array_remove(array[
            case when video_codec <> 'H264' then 'video_codec' when has_rare_video_profile then 'video_profile' end,
            case when is_slow then 'slow_encoder' end,
            case when keyframe_seconds > 1 then 'rare_keyframes' end,
            case when least(width, height) > 1080 then 'large_picture' end,
            case when kbit_per_second > 5000 then 'high_bit_rate' end,
            case when audio_codec = '' then 'no_sound' when audio_codec <> 'AAC' then 'audio_codec'
                when has_rare_audio_format then 'audio_format'
                when peak_db is not null and coalesce(last_sound_at < now() - interval '30 seconds', true) then 'silence'
                when peak_db >= -0.1 then 'too_loud' end], null) as findings
    from encoder_statistics a join streams t using (show_id)
    where t.encoder_id is not null and t.state in ('rehearsal', 'live') and a.bytes > 0;

-- Streams that run, or whose show begins within three hours.
create or replace function current_streams() returns table (
    show_id uuid, course_id bigint, starts_at timestamptz, updated_at timestamptz, state text)
language plpgsql stable security definer set search_path = stage, pg_temp as $$
#variable_conflict use_column
begin
    return query select show_id, s.course_id, s.starts_at, s.updated_at, coalesce(t.state, 'waiting')
    from tickets.v_shows s left join streams t using (show_id)
    where s.is_live and s.state <> 'cancelled' and t.state is distinct from 'ended'
        and (t.state in ('live', 'interrupted') or s.starts_at < now() + interval '3 hours' and s.ends_at > now());
end $$;

-- 'origin_down' is also reported while no instance of stage runs, because no encoder is admitted then either.
create or replace view studio_problems as
    select 'origin_down' as kind, course_id, null::uuid as user_id, max(answered_at) as since, count(*) as n,
        null::bigint as people, null::text as detail, null::jsonb as reasons
    from current_streams(), origin_health
    where greatest(answered_at, updated_at) < now() - interval '1 minute' group by course_id
    union all
    select 'origin_crashes', null, null, min(noticed_at), count(*), null,
        (select string_agg(line, '; ') from (
            select format('%s × %s (/admin/events/%s)', count(*), left(s.title, 40), s.show_id) as line
            from origin_crashes c join tickets.v_shows s on s.show_id = any (c.show_ids)
            where c.noticed_at > now() - interval '1 day'
            group by s.show_id, s.title order by count(*) desc, s.show_id limit 10) connected), null
    from origin_crashes where noticed_at > now() - interval '1 day' having count(*) > 0;

create or replace view studio_today as
    select case c.state when 'live' then 'stream_running' when 'interrupted' then 'stream_interrupted'
            else 'stream_soon' end as kind,
        array[c.course_id] as courses, c.starts_at as since, '/admin/events/' || show_id || '/live' as path,
        null::text as currency, null::bigint as amount, s.title, s.time_zone, not s.is_online as is_at_venue
    from current_streams() c join tickets.v_shows s using (show_id);

-- Ends the session with the id `the_take`, unless it has ended, and drops its chunks. Returns the outcome `why`.
create or replace function end_ingest_session(the_take uuid, why text) returns text language sql as $$
    update stage.ingest_sessions set outcome = coalesce(outcome, why) where ingest_session_id = the_take;
    delete from stage.ingest_chunks where ingest_session_id = the_take;
    select why
$$;

-- Queues a chunk of a browser stream. `the_filming` is the browser_stream_id, `the_take` the session's number in it,
-- and `the_piece` the chunk's number. Returns 'begun' (the first chunk after "Start streaming"), 'taken' (also for a
-- chunk that comes again), 'aired' (taken, and the session is the stream's video), 'lost' or 'busy' (the page begins a
-- new session), or 'replaced' (another page or encoder sends now, and the page stops). Only a click on "Start
-- streaming" takes a stream from another sender: otherwise two senders would push each other out forever.
create or replace function accept_chunk(the_show uuid, the_filming uuid, the_take bigint, the_piece bigint, the_container text,
    has_h264 boolean, the_bytes bytea) returns text language plpgsql as $$
declare
    t stage.ingest_sessions;
    is_pressed boolean := false;
begin
    perform pg_advisory_xact_lock(hashtextextended('stage.ingest_sessions/' || the_show, 0));
    select * into t from stage.ingest_sessions where show_id = the_show for no key update;
    if (t.browser_stream_id, t.sequence_number) is distinct from (the_filming, the_take) then
        if t.browser_stream_id = the_filming and the_take < t.sequence_number then
            return 'lost';
        end if;
        is_pressed := the_take = 0 and the_piece = 0;
        if not is_pressed and (t.browser_stream_id <> the_filming or exists (
            select from stage.streams s where s.show_id = the_show and s.encoder_id <> t.encoder_id)) then
            return 'replaced';
        elsif the_piece > 0 then
            return 'lost';
        end if;
        delete from stage.ingest_sessions where show_id = the_show;
        -- Deletes the chunks of pages that were closed before an instance fetched them.
        delete from stage.ingest_chunks where (ingest_session_id, chunk) in (select ingest_session_id, chunk from stage.ingest_chunks
            where received_at < now() - interval '1 minute' for update skip locked);
        insert into stage.ingest_sessions (show_id, browser_stream_id, sequence_number, container, is_h264)
        values (the_show, the_filming, the_take, the_container, has_h264) returning * into t;
    end if;

    if t.outcome is not null then
        return t.outcome;
    elsif the_piece < t.next_chunk_number then
        return 'taken';
    elsif the_piece > t.next_chunk_number then
        return stage.end_ingest_session(t.ingest_session_id, 'lost');
    end if;
    -- Chunks that nobody fetches: the session's instance has died or is too slow, or no instance has capacity for the
    -- session. No camera makes 32 MB in that time.
    if exists (select from stage.ingest_chunks p where p.ingest_session_id = t.ingest_session_id and case when t.claimed_since is null
        then p.received_at < now() - interval '10 s' else greatest(p.received_at, t.claimed_since) < now() - interval '4 s' end)
        or (select sum(length(p.bytes)) from stage.ingest_chunks p where p.ingest_session_id = t.ingest_session_id) > 32e6 then
        return stage.end_ingest_session(t.ingest_session_id, case when t.claimed_since is null then 'busy' else 'lost' end);
    end if;
    insert into stage.ingest_chunks (ingest_session_id, chunk, bytes) values (t.ingest_session_id, the_piece, the_bytes);
    update stage.ingest_sessions set next_chunk_number = the_piece + 1, last_chunk_at = now(), encoder_id = coalesce(encoder_id,
        (select s.encoder_id from stage.streams s where s.show_id = the_show and s.encoder_connected_at >= t.claimed_since))
    where ingest_session_id = t.ingest_session_id returning * into t;
    return case when is_pressed then 'begun'
        when exists (select from stage.streams s where s.show_id = the_show and s.encoder_id = t.encoder_id) then 'aired'
        else 'taken' end;
end $$;
