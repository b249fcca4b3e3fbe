-- Why: a stream's state follows its encoder and the clock, also when a hook of the origin is lost.
set local check_function_bodies = off; -- box-office may be migrated later

create table origin_health (
    is_single    boolean primary key default true check (is_single),
    answered_at  timestamptz,
    silent_since timestamptz
);
insert into origin_health default values;

-- What the present encoder sends, as the origin saw it last.
create table arrivals (
    show_id          uuid primary key references streams on delete cascade,
    width            integer not null,
    height           integer not null,
    frame_rate       integer not null, -- 0: the encoder does not say
    video_codec      text not null,    -- empty: none, or one that the origin does not know
    audio_codec      text not null,
    kbit_per_second  integer not null,
    keyframe_seconds double precision, -- null: no segment is whole yet
    bytes            bigint not null,
    grown_at         timestamptz not null default now(), -- when `bytes` last changed
    peak_db          double precision, -- of the last segments; 0 is the loudest
    measured_at      timestamptz,      -- when an instance last claimed the measuring of the sound
    heard_at         timestamptz       -- when the sound was last more than silence
);

create function state_with_encoder(state text, starts_at timestamptz) returns text language sql stable as $$
    select case when state = 'waiting' and starts_at > now() + interval '30 minutes' then 'rehearsal'
        when state in ('waiting', 'away') then 'live' else state end
$$;

create function state_without_encoder(state text) returns text language sql immutable as $$
    select case state when 'live' then 'away' when 'rehearsal' then 'waiting' else state end
$$;

-- What the clock and the show's changes do to the streams.
create function advance_streams() returns void language sql as $$
    with due as (
        select t.show_id, t.state as seen, case
            when s.state = 'cancelled' then 'over'
            when t.state in ('away', 'over') and s.starts_at > greatest(t.planned_at, now() + interval '30 minutes')
                then 'waiting' -- the show was put off
            when t.state = 'away' and now() > greatest(t.state_since, s.starts_at) + interval '30 minutes' then 'over'
            when s.is_live is not true then stage.state_without_encoder(t.state)
            when t.state = 'rehearsal' and s.starts_at <= now() then 'live'
            else t.state end as state, s.is_live is true as is_live
        from stage.streams t left join tickets.v_shows s using (show_id)
        where t.state <> 'over' or s.starts_at > now())
    update stage.streams t set state = d.state, encoder_id = case when d.is_live then t.encoder_id end
    from due d where d.show_id = t.show_id and t.state = d.seen and d.state <> d.seen
$$;

-- The origin has not answered. After five seconds of that, viewers have no picture. The encoder stays allowed, in
-- case only the way from here to the origin is broken.
create function note_silent_origin() returns void language sql as $$
    update stage.origin_health set silent_since = now() where silent_since is null;
    update stage.streams set state = stage.state_without_encoder(state)
    from stage.origin_health
    where encoder_id is not null and state in ('live', 'rehearsal')
        and greatest(silent_since, encoder_since) < now() - interval '5 seconds'
$$;

-- Makes the streams equal to the origin's answer, which was asked for at `asked_at`. `seen` has an object for each
-- connection that sends: `name`, `client_id` and the first columns of `arrivals`. Returns the connections to drop.
create function compare_with_origin(seen jsonb, asked_at timestamptz) returns table (name text, client_id bigint)
language plpgsql as $$
declare
    t record;
    found_one jsonb;
    is_hanging boolean;
begin
    update stage.origin_health set answered_at = now(), silent_since = null;
    for t in select * from stage.streams where encoder_since is not null order by show_id for no key update loop
        select e into found_one from jsonb_array_elements(seen) e where e->>'name' = t.show_id::text;
        if (found_one->>'client_id')::bigint = t.encoder_id then
            insert into stage.arrivals as a (show_id, width, height, frame_rate, video_codec, audio_codec,
                kbit_per_second, keyframe_seconds, bytes)
            select t.show_id, width, height, frame_rate, video_codec, audio_codec, kbit_per_second, keyframe_seconds, bytes
            from jsonb_populate_record(null::stage.arrivals, found_one)
            on conflict (show_id) do update set (width, height, frame_rate, video_codec, audio_codec, kbit_per_second,
                keyframe_seconds, bytes, grown_at) = (excluded.width, excluded.height, excluded.frame_rate,
                excluded.video_codec, excluded.audio_codec, excluded.kbit_per_second, excluded.keyframe_seconds,
                excluded.bytes, case when a.bytes = excluded.bytes then a.grown_at else now() end)
            returning a.grown_at < asked_at - interval '15 seconds' into is_hanging;
            -- The origin's own drop_idle_publisher misses a connection that has never sent a frame.
            update stage.streams set encoder_id = null, state = stage.state_without_encoder(state)
            where show_id = t.show_id and is_hanging;
            update stage.streams u set state = stage.state_with_encoder(u.state, s.starts_at) from tickets.v_shows s
            where u.show_id = t.show_id and s.show_id = t.show_id and not is_hanging and u.state in ('waiting', 'away');
        elsif t.encoder_since < asked_at - interval '5 seconds' then
            update stage.streams set state = stage.state_without_encoder(state)
            where show_id = t.show_id and encoder_id is not null;
            -- Until netcall_timeout has passed, an encoder may still wait for the answer of its hook.
            update stage.streams set encoder_id = null, encoder_since = null
            where show_id = t.show_id and found_one is null
                and (encoder_id is null or encoder_since < asked_at - interval '30 seconds');
        end if;
    end loop;
    return query select e->>'name', (e->>'client_id')::bigint from jsonb_array_elements(seen) e
        where not exists (select from stage.streams u
            where u.encoder_id = (e->>'client_id')::bigint and u.show_id::text = e->>'name');
end $$;

-- `findings` name what the author should change; openapi.yaml lists the names.
create view judged_arrivals as
    select a.show_id, width, height, nullif(frame_rate, 0) as frame_rate, video_codec, audio_codec, kbit_per_second,
        round(keyframe_seconds::numeric, 1)::double precision as keyframe_seconds, round(peak_db)::integer as peak_db,
        array_remove(array[
            case when video_codec <> 'H264' then 'video_codec' end,
            case when keyframe_seconds >= 1.5 or keyframe_seconds is null and video_codec = 'H264'
                and t.encoder_since < now() - interval '15 seconds' then 'rare_keyframes' end,
            case when least(width, height) > 1080 then 'large_picture' end,
            case when kbit_per_second > 5000 then 'high_bit_rate' end,
            case when audio_codec = '' then 'no_sound' when audio_codec <> 'AAC' then 'audio_codec'
                when peak_db is not null and coalesce(heard_at < now() - interval '30 seconds', true) then 'silence'
                when peak_db >= -0.1 then 'too_loud' end], null) as findings
    from arrivals a join streams t using (show_id)
    where t.encoder_id is not null and t.state in ('rehearsal', 'live') and a.bytes > 0;

-- Streams that run, or whose show begins within three hours.
create function near_streams() returns table (
    show_id uuid, course_id bigint, starts_at timestamptz, changed_at timestamptz, state text)
language sql stable security definer set search_path = stage, pg_temp as $$
    select show_id, s.course_id, s.starts_at, s.changed_at, coalesce(t.state, 'waiting')
    from tickets.v_shows s left join streams t using (show_id)
    where s.is_live and s.state <> 'cancelled' and t.state is distinct from 'over'
        and (t.state in ('live', 'away') or s.starts_at < now() + interval '3 hours' and s.ends_at > now())
$$;

-- The origin's last answer also grows old while no stage runs, and then no encoder is let in either.
create view studio_faults as
    select 'origin_away' as kind, course_id, null::uuid as user_id, max(answered_at) as since, count(*) as n,
        null::bigint as people, null::text as detail, null::jsonb as reasons
    from near_streams(), origin_health
    where greatest(answered_at, changed_at) < now() - interval '1 minute' group by course_id;

create view studio_today as
    select 'stream_soon' as kind, array[course_id] as courses, starts_at as since,
        '/admin/events/' || show_id || '/live' as path, null::text as currency, null::bigint as amount
    from near_streams() where state in ('waiting', 'rehearsal')
    union all select 'stream_running', array[course_id], starts_at, '/admin/events/' || show_id || '/live', null, null
    from near_streams() where state in ('live', 'away');
