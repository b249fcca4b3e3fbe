-- Why: a browser sends its picture to any instance of stage, and only the instance beside the origin runs ffmpeg.
-- Both tables are unlogged: pieces stay for a moment, and a page that finds its take gone begins a new one.

-- A take is one run of the browser's recorder, which one ffmpeg reads from its first byte. A show keeps its last take.
create unlogged table takes (
    show_id    uuid primary key references streams on delete cascade,
    take_id    uuid not null unique default gen_random_uuid(),
    filming_id uuid not null,   -- chosen by the page when the author presses the button
    take       bigint not null, -- counts the takes of one filming from 0
    container  text not null check (container in ('matroska', 'mp4')),
    is_h264    boolean not null,
    next_piece bigint not null default 0,
    piece_at   timestamptz not null default now(),
    fed_since  timestamptz,     -- when an instance claimed the take
    encoder_id bigint,          -- as in `streams`, once the origin has admitted the take's ffmpeg
    outcome    text check (outcome in ('lost', 'busy'))
);

-- Pieces that wait for ffmpeg. An empty piece ends the take.
create unlogged table take_pieces (
    take_id     uuid not null references takes (take_id) on delete cascade,
    piece       bigint not null,
    bytes       bytea not null,
    received_at timestamptz not null default now(),
    primary key (take_id, piece)
);
alter table take_pieces alter bytes set storage external; -- video does not compress

create function end_take(the_take uuid, why text) returns text language sql as $$
    update stage.takes set outcome = coalesce(outcome, why) where take_id = the_take;
    delete from stage.take_pieces where take_id = the_take;
    select why
$$;

-- Answers 'begun' (the first piece after the button), 'taken' (also for a piece that comes again), 'aired' (taken, and
-- the take is the stream's picture), 'lost' or 'busy' (the page begins a new take), or 'replaced' (another page or
-- encoder sends now, and the page stops).
-- Only the author's button takes a stream from another sender: else two senders would push each other out for ever.
create function accept_piece(the_show uuid, the_filming uuid, the_take bigint, the_piece bigint, the_container text,
    has_h264 boolean, the_bytes bytea) returns text language plpgsql as $$
declare
    t stage.takes;
    is_pressed boolean := false;
begin
    perform pg_advisory_xact_lock(hashtextextended('stage.takes/' || the_show, 0));
    select * into t from stage.takes where show_id = the_show for no key update;
    if (t.filming_id, t.take) is distinct from (the_filming, the_take) then
        if t.filming_id = the_filming and the_take < t.take then
            return 'lost';
        end if;
        is_pressed := the_take = 0 and the_piece = 0;
        if not is_pressed and (t.filming_id <> the_filming or exists (
            select from stage.streams s where s.show_id = the_show and s.encoder_id <> t.encoder_id)) then
            return 'replaced';
        elsif the_piece > 0 then
            return 'lost';
        end if;
        delete from stage.takes where show_id = the_show;
        -- Pieces of pages that went away before an instance took them.
        delete from stage.take_pieces where (take_id, piece) in (select take_id, piece from stage.take_pieces
            where received_at < now() - interval '1 minute' for update skip locked);
        insert into stage.takes (show_id, filming_id, take, container, is_h264)
        values (the_show, the_filming, the_take, the_container, has_h264) returning * into t;
    end if;

    if t.outcome is not null then
        return t.outcome;
    elsif the_piece < t.next_piece then
        return 'taken';
    elsif the_piece > t.next_piece then
        return stage.end_take(t.take_id, 'lost');
    end if;
    -- Pieces that nobody fetches: the take's instance has died or is too slow, or no instance has room for the take.
    -- No camera makes 32 MB in that time.
    if exists (select from stage.take_pieces p where p.take_id = t.take_id and case when t.fed_since is null
        then p.received_at < now() - interval '10 s' else greatest(p.received_at, t.fed_since) < now() - interval '4 s' end)
        or (select sum(length(p.bytes)) from stage.take_pieces p where p.take_id = t.take_id) > 32e6 then
        return stage.end_take(t.take_id, case when t.fed_since is null then 'busy' else 'lost' end);
    end if;
    insert into stage.take_pieces (take_id, piece, bytes) values (t.take_id, the_piece, the_bytes);
    update stage.takes set next_piece = the_piece + 1, piece_at = now(), encoder_id = coalesce(encoder_id,
        (select s.encoder_id from stage.streams s where s.show_id = the_show and s.encoder_since >= t.fed_since))
    where take_id = t.take_id returning * into t;
    return case when is_pressed then 'begun'
        when exists (select from stage.streams s where s.show_id = the_show and s.encoder_id = t.encoder_id) then 'aired'
        else 'taken' end;
end $$;
