-- Why: a show that is streamed here has one stream, from its announcement to its recording.
set local check_function_bodies = off; -- box-office may be migrated later

-- The row is made when it is first needed. Until then the stream is waiting.
create table streams (
    show_id     uuid primary key,
    state       text not null default 'waiting' check (state in ('waiting', 'rehearsal', 'live', 'away', 'over')),
    state_since timestamptz not null default now(),
    began_at    timestamptz, -- when the stream first became live
    ended_at    timestamptz,
    planned_at  timestamptz, -- the start that was announced when the stream began or ended
    key_salt    uuid not null default gen_random_uuid(), -- the key is an HMAC of the salt
    encoder_id  bigint,      -- the origin's number of the one connection that may send
    encoder_since timestamptz, -- set until the origin is known to have no connection for this show
    told_away_since timestamptz, -- the `state_since` of the last absence of which the staff were told
    created_at  timestamptz not null default now(),
    check ((state = 'over') = (ended_at is not null))
);

-- Each change of a stream's state. A state lasts until the next row of the show.
create table stream_states (
    show_id uuid not null references streams on delete cascade,
    state   text not null,
    at      timestamptz not null default clock_timestamp(),
    primary key (show_id, at)
);

-- Whoever sets `state` gets the times and the history with it. The key and the encoder end with the stream.
create function note_stream_state() returns trigger language plpgsql as $$
begin
    new.state_since := now();
    new.ended_at := case when new.state = 'over' then coalesce(new.ended_at, now()) end;
    new.began_at := case when new.state = 'live' then coalesce(new.began_at, now())
        when new.state <> 'waiting' then new.began_at end;
    new.planned_at := case when new.state not in ('waiting', 'rehearsal') then
        coalesce(new.planned_at, (select starts_at from tickets.v_shows where show_id = new.show_id)) end;
    if new.state = 'over' then
        new.key_salt := gen_random_uuid();
        new.encoder_id := null;
    end if;
    insert into stage.stream_states (show_id, state) values (new.show_id, new.state);
    return new;
end $$;
create trigger state_noted before update of state on streams
    for each row when (old.state <> new.state) execute function note_stream_state();

-- A cancelled show is over at once, whatever its row says.
create function live_shows() returns table (
    show_id uuid, number integer, course_id bigint, title text, starts_at timestamptz, ends_at timestamptz,
    time_zone text, poster_path text, is_cancelled boolean, state text, began_at timestamptz, ended_at timestamptz)
language sql stable as $$
    select s.show_id, s.number, s.course_id, s.title, s.starts_at, s.ends_at, s.time_zone, s.poster_path,
        s.state = 'cancelled', case when s.state = 'cancelled' then 'over' else coalesce(t.state, 'waiting') end,
        t.began_at, coalesce(t.ended_at, case when s.state = 'cancelled' then s.changed_at end)
    from tickets.v_shows s left join stage.streams t using (show_id) where s.is_live
$$;
