-- Why: the author learns who has watched, for how long, and what they think of it; box-office learns which tickets are used.
set local check_function_bodies = off; -- the other slices may be migrated later

-- How long a person has played the recording. Staff have no rows.
create table replays (
    show_id    uuid not null references streams on delete cascade,
    user_id    uuid not null,
    since      timestamptz not null default now(),
    counted_at timestamptz not null default now(),
    seconds    double precision not null default 0,
    primary key (show_id, user_id)
) with (fillfactor = 80);
create index replays_by_user on replays (user_id);

-- For each question of an edge about the recording. A player loads a segment for each one that it has played, so the
-- time between its questions is the time played. A longer gap was a pause, and counts as one segment.
create function count_replayed(show uuid, person uuid) returns void language sql as $$
    insert into stage.replays as r (show_id, user_id) values (show, person) on conflict (show_id, user_id) do update
    set seconds = r.seconds + least(extract(epoch from now() - r.counted_at), 12), counted_at = now()
    where r.counted_at < now()
$$;

-- box-office reads these two.
create view v_watchers as
    select show_id, user_id, min(since) as since
    from (select show_id, user_id, minute as since from viewed_minutes
        union all select show_id, user_id, since from replays) w
    group by show_id, user_id;

create view v_streams as
    select show_id, began_at, ended_at,
        exists (select from stream_states h where h.show_id = s.show_id and h.state in ('rehearsal', 'live')) as has_had_picture
    from streams s;
