-- Why: all viewers read the same numbered batches, so that an edge asks once for all of them.

-- Closes the next batch if something has changed or 5 seconds have passed, and never within 500 ms of the last one.
-- Slow viewers ask for each batch once more, after it has left the cache. So an edge asks about four times a second.
-- Of several callers one closes it: the others find another `n`.
create function close_batch(c chats) returns void language plpgsql as $$
declare
    news jsonb;
begin
    if clock_timestamp() between c.closed_at and c.closed_at + interval '500 milliseconds' then return; end if;
    select jsonb_build_object('state', s.state, 'viewers', stage.viewers_of(s.show_id), 'offer', stage.offer_of(s.show_id),
        'rules', stage.chat_rules(s.show_id), 'reactions', stage.tap_sums(s.show_id)) into news
    from stage.live_shows() s where s.show_id = c.show_id;
    update stage.chats set n = n + 1, closed_at = clock_timestamp(), closed_number = last_number, head = news, is_changed = false
    where show_id = c.show_id and n = c.n and news is not null
        and (is_changed or head <> news or clock_timestamp() not between closed_at and closed_at + interval '5 seconds');
end $$;

-- The batches from `wanted` to the newest as one. `batch` is null while `wanted` is open; `is_ahead`: it has not begun.
-- Batch 0, and a span of more than 200 messages, has the last 200 messages and `is_whole`: the reader drops all others
-- up to the number `last`.
create function batch_from(show uuid, wanted bigint, out batch jsonb, out is_ahead boolean) language plpgsql as $$
declare
    c stage.chats;
    shown jsonb;
    is_whole boolean;
begin
    perform stage.ensure_chat(show_id) from stage.live_shows() where show_id = show;
    select * into c from stage.chats where show_id = show;
    is_ahead := not found or wanted > c.n + 1;
    if is_ahead then return; end if;
    perform stage.close_batch(c);
    select * into c from stage.chats where show_id = show;
    if wanted > c.n then return; end if;

    select coalesce(jsonb_agg(one order by number), '[]') into shown from (
        select number, stage.message_json(m) as one from stage.messages m
        where show_id = show and m.batch between wanted and c.n and hidden_in is null
        order by m.batch desc, number desc limit 200) newest;
    is_whole := wanted = 0 or jsonb_array_length(shown) = 200;
    batch := c.head || jsonb_build_object('n', c.n, 'last', c.closed_number, 'is_whole', is_whole, 'messages', shown,
        'hidden', array(select number from stage.messages
            where not is_whole and show_id = show and hidden_in between wanted and c.n order by number));
end $$;
