-- Views and functions over the tables of migrations/stage/0002_viewing_sessions.sql.

-- A row for each user who may watch. `ticket_count` counts the tickets; any other reason counts as one.
create or replace function authorized_viewers(show uuid) returns table (user_id uuid, is_staff boolean, ticket_count integer, recording_days integer)
language sql stable as $$
    select user_id, bool_or(why = 'staff'), greatest(count(*) filter (where why = 'ticket'), 1)::integer, max(recording_days)
    from (select user_id, why, recording_days from tickets.v_stream_rights where show_id = show
        union all select user_id, 'staff', 0 from accounts.v_staff_permissions where course_id is null) r
    group by user_id
$$;

-- Staff keep the studio and the viewer's page open side by side.
create or replace function device_limit(is_staff boolean, ticket_count integer, per_ticket integer) returns integer
language sql immutable as $$ select greatest(ticket_count * per_ticket, case when is_staff then 8 end) $$;

-- Until when a user may watch the recording. Infinity: staff. Null: the stream has not ended, or the user has no
-- recording.
create or replace function recording_until(is_staff boolean, recording_days integer, ended_at timestamptz) returns timestamptz
language sql stable as $$
    select case when is_staff then 'infinity' when recording_days > 0 then ended_at + recording_days * interval '24 hours' end
$$;

-- No row: the user may not watch.
create or replace function viewer_access(show uuid, person uuid)
returns table (is_staff boolean, ticket_count integer, recording_days integer, recording_until timestamptz)
language sql stable as $$
    select a.is_staff, a.ticket_count, a.recording_days,
        stage.recording_until(a.is_staff, a.recording_days, (select ended_at from stage.streams where show_id = show))
    from stage.authorized_viewers(show) a where a.user_id = person
$$;

-- The people who see the video now, or who wait for it on the page. Staff are not counted.
create or replace function viewer_count(show uuid) returns integer language sql stable as $$
    select count(distinct v.user_id)::integer from stage.viewing_sessions v join stage.streams s using (show_id)
    where show_id = show and v.ended is null and not v.is_staff and s.state <> 'ended'
        and case when s.state = 'live' then v.counted_at > now() - interval '10 seconds'
            else v.seen_at > now() - interval '40 seconds' end
$$;

-- The viewing sessions that have to end so that one more fits: those of the same browser first, then those unused for
-- longest. `is_elsewhere`: another device is using the viewing, so the user is asked first.
create or replace function viewings_to_evict(show uuid, person uuid, session uuid, devices integer)
returns table (viewing_id uuid, device text, is_elsewhere boolean) language sql stable as $$
    select viewing_id, device, (session_id = session) is not true and seen_at > now() - interval '15 seconds'
    from stage.viewing_sessions where show_id = show and user_id = person and ended is null
    order by (session_id = session) is true, seen_at desc offset devices - 1
$$;

-- Gives the token `new_hash` to the viewing of `old_hash`, or to a new viewing.
-- storage/playback_auth/viewing_sessions.hpp lists the verdicts.
create or replace function issue_playback_token(show uuid, person uuid, session uuid, old_hash bytea, new_hash bytea, takes_over boolean,
    per_ticket integer, out verdict text, out other_device text) language plpgsql as $$
declare
    a record;
    mine stage.viewing_sessions;
    devices integer;
    given integer;
begin
    select * into a from stage.viewer_access(show, person);
    if not found then
        verdict := case when exists (select from stage.viewing_sessions where user_id = person and show_id = show)
            then 'returned' else 'no_ticket' end;
        return;
    end if;
    if (a.recording_until > now()) is not true and exists (select from stage.streams where show_id = show and state = 'ended')
        and not (stage.chat_rules(show) -> 'is_open')::boolean then -- the chat outlasts the video
        verdict := 'ended';
        return;
    end if;
    devices := stage.device_limit(a.is_staff, a.ticket_count, per_ticket);

    insert into stage.token_counts as c (user_id, show_id) values (person, show) on conflict (user_id, show_id) do update
    set issued_token_count = case when c.since > now() - interval '10 minutes' then c.issued_token_count else 0 end,
        since = case when c.since > now() - interval '10 minutes' then c.since else now() end
    returning issued_token_count into given;
    if given >= 60 * devices then
        verdict := 'too_often';
        return;
    end if;
    perform from stage.viewing_sessions where user_id = person and show_id = show order by viewing_id for no key update;
    select * into mine from stage.viewing_sessions where token_hash = old_hash and user_id = person and show_id = show;

    if mine.viewing_id is not null and mine.ended is null and mine.session_id is not distinct from session then
        update stage.viewing_sessions set token_hash = new_hash, seen_at = now(), clients = '{}', refused_at = null,
            allows_any_client = (refused_at > now() - interval '15 seconds') is true
        where viewing_id = mine.viewing_id;
    elsif mine.ended = 'moved' and not takes_over then -- else two pages would take the video from each other forever
        verdict := 'moved';
        select device into other_device from stage.viewing_sessions
        where user_id = person and show_id = show and ended is null order by since desc limit 1;
        return;
    else
        select device into other_device from stage.viewings_to_evict(show, person, session, devices)
        where is_elsewhere and not takes_over;
        if found then
            verdict := 'elsewhere';
            return;
        end if;
        update stage.viewing_sessions set ended = 'moved'
        where viewing_id in (select viewing_id from stage.viewings_to_evict(show, person, session, devices));
        insert into stage.viewing_sessions (token_hash, show_id, user_id, session_id, is_staff, recording_days, devices_per_ticket)
        values (new_hash, show, person, session, a.is_staff, a.recording_days, per_ticket);
    end if;
    update stage.token_counts set issued_token_count = issued_token_count + 1 where user_id = person and show_id = show;
    verdict := 'watch';
end $$;

-- Compares the open viewing sessions of a show with the rights of their people: ends viewing sessions, and corrects
-- the others. Like every writer of several viewing sessions, it locks them in the order of their ids. Rights and
-- changes are looked up in objects. A join would get a nested loop while the statistics are those of the empty table.
create or replace function end_invalid_viewings(show uuid, per_ticket integer) returns void language sql as $$
    with permissions as materialized (select jsonb_object_agg(user_id, a) as by_user from stage.authorized_viewers(show) a),
    open as materialized (
        select viewing_id, user_id, is_staff, recording_days, since, seen_at < now() - interval '15 seconds' as is_asleep,
            session_id is not null and not exists (select from accounts.v_sessions s where s.session_id = v.session_id) as is_signed_out,
            (select by_user from permissions) -> user_id::text as own
        from stage.viewing_sessions v where show_id = show and ended is null),
    judged as materialized (
        select viewing_id, (is_staff, recording_days) <> (staff, days) as differs, staff, days,
            case when is_signed_out then 'signed_out'
                when own is null or row_number() over (partition by user_id order by is_signed_out, is_asleep, since)
                    > stage.device_limit(staff, (own ->> 'ticket_count')::integer, per_ticket) then 'returned' end as ended
        from open, lateral (select (own ->> 'is_staff')::boolean is true as staff,
            coalesce((own ->> 'recording_days')::integer, 0) as days) r),
    locked as materialized (
        select viewing_id from stage.viewing_sessions
        where viewing_id = any(array(select viewing_id from judged where differs or ended is not null)) and ended is null
        order by viewing_id for no key update),
    changes as materialized (
        select jsonb_object_agg(viewing_id, j) as by_viewing from judged j where differs or ended is not null)
    update stage.viewing_sessions v set (ended, is_staff, recording_days) = (select c.*
        from jsonb_to_record((select by_viewing from changes) -> v.viewing_id::text) c (ended text, staff boolean, days integer))
    where v.viewing_id = any(array(select viewing_id from locked))
$$;

-- A token belongs to the first IP address and user agent that use it. Returns `clients` with this client bound, or
-- null if the token belongs to another client. A phone's own player has a different user agent from its browser, so
-- each purpose has its own. `allows_any_client` is set if the page asked for the token right after a rejection. Such a
-- token accepts one address for each purpose and version of IP, because a phone may alternate between IPv4 and IPv6.
create or replace function bound_clients(clients jsonb, allows_any_client boolean, purpose text, network text, program text) returns jsonb
language sql stable as $$
    select case when mine || clients = clients || mine then clients || mine end
    from jsonb_build_object(purpose || ' program', program,
        case when not allows_any_client then 'address' when network like '%/64' then purpose || ' IPv6' else purpose || ' IPv4' end,
        network) mine
$$;

create or replace function device_type(program text) returns text language sql immutable as $$
    select case when program ~ 'iPad|Tablet' then 'tablet' when program ~ 'iPhone|Mobile' then 'phone'
        when program ~ 'Android' then 'tablet' else 'computer' end
$$;

-- How many tickets a person needs for the devices that play now, `v` among them. A reloaded page leaves its viewing
-- behind, so another viewing of the same session counts only if it has played since the previous request of `v`.
create or replace function tickets_in_use(v viewing_sessions) returns integer language plpgsql stable as $$
begin
    if not exists (select from stage.viewing_sessions where user_id = v.user_id and viewing_id <> v.viewing_id) then
        return 1;
    end if;
    -- IS TRUE hides the show from the planner. With old statistics it might read all viewers of the show for each one.
    return 1 + (select greatest(count(distinct coalesce(session_id, viewing_id)) filter (where (session_id = v.session_id) is not true),
            count(*) filter (where played_at >= v.played_at))
        from stage.viewing_sessions where user_id = v.user_id and (show_id = v.show_id) is true and viewing_id <> v.viewing_id
            and ended is null and played_at > now() - interval '15 seconds') / v.devices_per_ticket;
end $$;

-- Adds the time since the last request, split at the minute boundary. So a duplicate request adds nothing, and the
-- next request makes up for a lost one. A gap counts 10 seconds at most, because the viewer may have paused. The first
-- request counts half an interval, which is what a viewer watches after the last request on average.
create or replace function record_live_watch_time(v viewing_sessions) returns void language plpgsql as $$
declare
    begun timestamptz := greatest(coalesce(v.counted_at, now() - interval '2 seconds'), now() - interval '10 seconds');
begin
    insert into stage.viewed_minutes as m (show_id, user_id, minute, tickets, seconds)
    select v.show_id, v.user_id, minute, stage.tickets_in_use(v),
        extract(epoch from least(now(), minute + interval '1 minute') - greatest(begun, minute))
    from generate_series(date_trunc('minute', begun), now(), interval '1 minute') minute where begun < now()
    on conflict (show_id, user_id, minute) do update
    set seconds = least(m.seconds + excluded.seconds, 60), tickets = greatest(m.tickets, excluded.tickets);
end $$;

-- One request of an edge is the access check, the heartbeat and the count of minutes. The arrays hold one request at
-- each position. Returns a row for each request that is not rejected: its position, from 1, and whether the stream has
-- anything for this viewer now. `device_slot` names one of the devices that the user may have at once, so a new token
-- or viewing session brings no new allowance of connections. Segments are named by their start in ms since 1970, and
-- those before `first_segment` belong to the private preview.
create or replace function authorize_edge_requests(hashes bytea[], shows uuid[], purposes text[], networks text[], programs text[])
returns table (ordinal bigint, is_open boolean, device_slot text, first_segment bigint) language plpgsql
set enable_seqscan = off as $$ -- the cached plans may date from the minute before a show, when the tables were empty
declare
    q record;
    v stage.viewing_sessions;
    bound jsonb;
begin
    perform set_config('synchronous_commit', 'off', true); -- the next request makes up for a lost one
    -- All viewing sessions first and the minutes after them, each in one order: instances can't deadlock.
    perform from stage.viewing_sessions where token_hash = any(hashes) order by viewing_id for no key update;
    for q in
        select a.*, w.viewing_id, s.state, s.started_at, s.ended_at
        from unnest(hashes, shows, purposes, networks, programs) with ordinality a (token_hash, show_id, purpose, network, program, ordinal)
            join stage.viewing_sessions w using (token_hash, show_id) join stage.streams s using (show_id)
        where w.token_hash = any(hashes) and w.ended is null order by show_id, w.user_id, a.ordinal
    loop
        select * into v from stage.viewing_sessions where viewing_id = q.viewing_id;
        -- An unused token expires. The player of a recording loads far ahead and may be paused, so its token lasts
        -- longer.
        continue when v.seen_at < now() - case when v.clients ? 'recording program' then interval '1 hour' else interval '1 minute' end;
        continue when q.purpose = 'recording' and (stage.recording_until(v.is_staff, v.recording_days, q.ended_at) > now()) is not true;
        bound := stage.bound_clients(v.clients, v.allows_any_client, q.purpose, q.network, q.program);
        if bound is null then
            -- Recorded only where `allows_any_client` would help the next token, which it does not after a plain change
            -- of network.
            update stage.viewing_sessions set refused_at = now() where viewing_id = v.viewing_id
                and ((q.network like '%/64') <> (clients ->> 'address' like '%/64') or not clients ? (q.purpose || ' program'));
            continue;
        end if;
        if q.purpose = 'picture' and q.state = 'live' and not v.is_staff then
            perform stage.record_live_watch_time(v);
        elsif q.purpose = 'recording' and not v.is_staff then
            perform stage.record_replay_watch_time(v);
        end if;
        update stage.viewing_sessions set seen_at = now(), clients = bound, device = coalesce(device, stage.device_type(q.program)),
            played_at = case when q.purpose = 'recording' or q.purpose = 'picture' and q.state = 'live' then now() else played_at end,
            counted_at = case when q.purpose = 'picture' and q.state in ('live', 'interrupted') then greatest(counted_at, now()) else counted_at end
        where viewing_id = v.viewing_id;
        ordinal := q.ordinal;
        select md5(v.user_id || '/' || count(*) filter (where o.show_id = v.show_id and o.viewing_id < v.viewing_id))
        into device_slot from stage.viewing_sessions o where o.user_id = v.user_id and o.ended is null;
        -- The video is some seconds behind, so the last seconds arrive after the end.
        is_open := q.purpose in ('chat', 'recording') or v.is_staff or q.state in ('live', 'interrupted')
            or (q.ended_at > now() - interval '5 seconds') is true;
        first_segment := case when v.is_staff then 0 else coalesce(ceil(extract(epoch from q.started_at) * 1000), 9999999999999) end;
        return next;
    end loop;
end $$;

create or replace view gate_personal_data as
    select user_id, jsonb_build_object('kind', 'watched_stream', 'show_id', show_id, 'from', min(minute), 'until', max(minute),
        'seconds', round(sum(seconds))) as data, null::bigint[] as courses
    from viewed_minutes group by user_id, show_id
    union all select user_id, jsonb_build_object('kind', 'viewing', 'show_id', show_id, 'since', since, 'device', device,
        'clients', clients), null
    from viewing_sessions;

create or replace view player_personal_data as
    select user_id, jsonb_build_object('kind', 'admitted_to_stream', 'show_id', show_id) as data, null::bigint[] as courses
    from live_guests;

-- Reconciles live_guests with the access rights. Skipped if another instance is already doing so.
create or replace function reconcile_audience() returns void language plpgsql as $$
begin
    if not pg_try_advisory_xact_lock(hashtext('stage.live_guests')) then
        return;
    end if;
    with admitted as materialized (
        select r.*, s.show_id from stage.live_shows() s, lateral (
            select user_id, bool_or(why = 'staff') as is_staff
            from tickets.v_stream_rights where show_id = s.show_id group by user_id) r
        where s.state in ('live', 'interrupted') or s.state <> 'ended' and now() between s.starts_at - interval '30 minutes' and s.ends_at),
    gone as (
        delete from stage.live_guests g
        where not exists (select from admitted a where (a.user_id, a.show_id) = (g.user_id, g.show_id)))
    insert into stage.live_guests select user_id, show_id, is_staff from admitted a
    where not exists (select from stage.live_guests g where (a.user_id, a.show_id) = (g.user_id, g.show_id));
end $$;
