-- Why: one question of an edge is the gate, the heartbeat and the count of minutes.

-- A token belongs to the first address and program that use it. Returns `clients` with this client bound, or null if the
-- token belongs to another client. A phone's own player is another program than its browser, so each purpose has a program.
-- A token is loose if its page has asked for it right after a refusal. A loose token takes one address for each purpose
-- and version of IP, because a phone may use IPv4 and IPv6 by turns.
create function bound_clients(clients jsonb, is_loose boolean, purpose text, network text, program text) returns jsonb
language sql stable as $$
    select case when mine || clients = clients || mine then clients || mine end
    from jsonb_build_object(purpose || ' program', program,
        case when not is_loose then 'address' when network like '%/64' then purpose || ' IPv6' else purpose || ' IPv4' end,
        network) mine
$$;

create function device_of(program text) returns text language sql immutable as $$
    select case when program ~ 'iPad|Tablet' then 'tablet' when program ~ 'iPhone|Mobile' then 'phone'
        when program ~ 'Android' then 'tablet' else 'computer' end
$$;

-- Adds the time since the last question, split at the turn of the minute. So a doubled question adds nothing, and the next
-- question makes up for a lost one. A gap counts 10 seconds at most, because the viewer may have paused. The first
-- question counts half an interval, which is what a viewer watches after the last question on average.
create function count_viewed(v viewings) returns void language plpgsql as $$
declare
    begun timestamptz := greatest(coalesce(v.counted_at, now() - interval '2 seconds'), now() - interval '10 seconds');
begin
    insert into stage.viewed_minutes as m (show_id, user_id, minute, seconds)
    select v.show_id, v.user_id, minute, extract(epoch from least(now(), minute + interval '1 minute') - greatest(begun, minute))
    from generate_series(date_trunc('minute', begun), now(), interval '1 minute') minute where begun < now()
    on conflict (show_id, user_id, minute) do update set seconds = least(m.seconds + excluded.seconds, 60);
end $$;

-- The arrays hold one question at each position. Returns a row for each question that is not refused: its position, from 1,
-- and whether the stream has anything for this viewer now.
create function answer_edges(hashes bytea[], shows uuid[], purposes text[], networks text[], programs text[])
returns table (nth bigint, is_open boolean) language plpgsql
set enable_seqscan = off as $$ -- the kept plans may date from the minute before a show, when the tables were empty
declare
    q record;
    v stage.viewings;
    bound jsonb;
begin
    perform set_config('synchronous_commit', 'off', true); -- the next question makes up for a lost one
    -- All viewings first and the minutes after them, each in one order: instances can't deadlock.
    perform from stage.viewings where token_hash = any(hashes) order by viewing_id for no key update;
    for q in
        select a.*, w.viewing_id, s.state, s.ended_at
        from unnest(hashes, shows, purposes, networks, programs) with ordinality a (token_hash, show_id, purpose, network, program, nth)
            join stage.viewings w using (token_hash, show_id) join stage.streams s using (show_id)
        where w.token_hash = any(hashes) and w.ended is null order by show_id, w.user_id, a.nth
    loop
        select * into v from stage.viewings where viewing_id = q.viewing_id;
        -- An unused token dies. The player of a recording loads far ahead and may be paused, so its token lasts longer.
        continue when v.seen_at < now() - case when v.clients ? 'recording program' then interval '1 hour' else interval '1 minute' end;
        continue when q.purpose = 'recording' and (stage.recording_until(v.is_staff, v.recording_days, q.ended_at) > now()) is not true;
        bound := stage.bound_clients(v.clients, v.is_loose, q.purpose, q.network, q.program);
        if bound is null then
            -- Noted only where a loose token would help. A plain change of network keeps the next token strict.
            update stage.viewings set refused_at = now() where viewing_id = v.viewing_id
                and ((q.network like '%/64') <> (clients ->> 'address' like '%/64') or not clients ? (q.purpose || ' program'));
            continue;
        end if;
        if q.purpose = 'picture' and q.state = 'live' and not v.is_staff then
            perform stage.count_viewed(v);
        elsif q.purpose = 'recording' and not v.is_staff then
            perform stage.count_replayed(v.show_id, v.user_id);
        end if;
        update stage.viewings set seen_at = now(), clients = bound, device = coalesce(device, stage.device_of(q.program)),
            counted_at = case when q.purpose = 'picture' and q.state in ('live', 'away') then greatest(counted_at, now()) else counted_at end
        where viewing_id = v.viewing_id;
        nth := q.nth;
        -- The picture is some seconds behind, so the last words arrive after the end.
        is_open := q.purpose in ('chat', 'recording') or v.is_staff or q.state in ('live', 'away')
            or (q.ended_at > now() - interval '5 seconds') is true;
        return next;
    end loop;
end $$;

create view gate_personal_data as
    select user_id, jsonb_build_object('kind', 'watched_stream', 'show_id', show_id, 'from', min(minute), 'until', max(minute),
        'seconds', round(sum(seconds))) as data, null::bigint[] as courses
    from viewed_minutes group by user_id, show_id
    union all select user_id, jsonb_build_object('kind', 'viewing', 'show_id', show_id, 'since', since, 'device', device,
        'clients', clients), null
    from viewings;
