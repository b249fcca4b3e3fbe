-- Views and functions over the tables of migrations/stage/0003_chat.sql.

create or replace view chat_personal_data as
    select user_id, jsonb_build_object('kind', 'chat_message', 'show_id', show_id, 'at', sent_at, 'name', name, 'text', text,
        'currency', currency, 'amount', amount, 'is_hidden', hidden_in_batch is not null) as data, null::bigint[] as courses
    from messages where user_id is not null
    union all select user_id, jsonb_build_object('kind', 'reactions', 'show_id', show_id,
        'heart', heart, 'clap', clap, 'fire', fire, 'laugh', laugh), null
    from reaction_counts where user_id is not null
    union all select user_id, jsonb_build_object('kind', 'chat_ban', 'course_id', course_id, 'at', banned_at), null from bans;

-- A message as every viewer may read it.
create or replace function message_json(m messages) returns jsonb language sql stable as $$
    select jsonb_build_object('number', m.number, 'speaker', m.speaker, 'name', m.name, 'is_staff', m.is_staff,
        'text', m.text, 'html', m.html,
        'sent_at', to_char(m.sent_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
        'tip', case when m.amount is not null then jsonb_build_object('currency', m.currency, 'amount', m.amount) end)
$$;

-- Null if nothing is pinned, or the message has been hidden.
create or replace function pinned_message(show uuid) returns jsonb language sql stable as $$
    select stage.message_json(m) from stage.chats c join stage.messages m using (show_id)
    where c.show_id = show and m.number = c.pinned_number and m.hidden_in_batch is null
$$;

-- Staff have their whole name. A viewer has one word of letters and an initial, so that a name can imitate neither the
-- staff's mark nor a whole name. Null: no name, an email in its place, or a title such as "Author".
create or replace function chat_name(person uuid, is_staff boolean) returns text language sql stable as $$
    select case when first_name || last_name like '%@%' then null
        when is_staff then nullif(left(trim(first_name || ' ' || last_name), 60), '')
        when word collate "und-x-icu"
            ~* '^(author|host|admin|moderator|staff|team|support)|^(автор|ведущ|ведуч|админ|адмін|модерат|команд|организат|організат)'
            then null
        else word || coalesce(' ' || substring(last_name from '^' || letter) || '.', '') end
    from accounts.v_names, cast('[A-Za-z\u00c0-\u1fff\u3041-\u30ff\u4e00-\ud7a3]' as text) letter,
        substring(first_name from '^' || letter || '{1,20}') word
    where user_id = person
$$;

-- The chat is open from an hour before the start until 15 minutes after the end.
create or replace function chat_rules(show uuid) returns jsonb language sql stable as $$
    select jsonb_build_object('slow_mode_seconds', coalesce(c.slow_mode_seconds, 0), 'is_questions_only', coalesce(c.is_questions_only, false),
        'is_open', not s.is_cancelled and case s.state
            when 'ended' then now() < s.ended_at + interval '15 minutes'
            when 'live' then true
            when 'interrupted' then true
            else now() between s.starts_at - interval '1 hour' and s.ends_at + interval '1 hour' end)
    from stage.live_shows() s left join stage.chats c using (show_id) where s.show_id = show
$$;

create or replace function is_banned(show uuid, person uuid) returns boolean language sql stable as $$
    select exists (select from stage.bans b join stage.live_shows() s using (course_id) where s.show_id = show
        and b.user_id = any (array(select other_id from accounts.v_same_person where user_id = person)))
$$;

create or replace function ensure_chat(show uuid) returns void language sql as $$
    insert into stage.chats (show_id) select show where not exists (select from stage.chats where show_id = show)
    on conflict do nothing
$$;

create or replace function lock_chat(show uuid) returns chats language sql as $$
    select stage.ensure_chat(show);
    select * from stage.chats where show_id = show for no key update
$$;

-- The caller holds the chat's lock.
create or replace function append_message(show uuid, person uuid, staff boolean, comment text, form_key uuid,
    paid_by uuid default null, paid_in text default null, paid text default null,
    linked text default null) returns messages language sql as $$
    with c as (update stage.chats set last_message_number = last_message_number + 1, has_unbatched_changes = true where show_id = show returning *)
    insert into stage.messages (show_id, number, batch, user_id, speaker, name, is_staff, text, idempotency_key, order_id, currency, amount, html)
    select show, c.last_message_number, c.last_batch_number + 1, person,
        coalesce((select min(speaker) from stage.messages where user_id = person and show_id = show and not is_anonymous),
            c.last_message_number),
        stage.chat_name(person, staff), staff, comment, form_key, paid_by, paid_in, paid, linked
    from c returning *
$$;

-- Returns the message, or why it was rejected. The same key with the same text returns the original message.
create or replace function post_chat_message(show uuid, person uuid, staff boolean, comment text, form_key uuid,
    linked text default null, out message jsonb, out refusal text, out seconds integer) language plpgsql as $$
declare
    c stage.chats := stage.lock_chat(show);
    own record;
begin
    select stage.message_json(m) into message from stage.messages m
    where user_id = person and show_id = show and idempotency_key = form_key and text = comment;
    if found then return; end if;
    select count(*) as total, count(*) filter (where sent_at > clock_timestamp() - interval '10 seconds') as recent,
        max(sent_at) as last into own
    from stage.messages where show_id = show and order_id is null
        and user_id = any (array(select other_id from accounts.v_same_person where user_id = person) || person);
    seconds := ceil(c.slow_mode_seconds - extract(epoch from clock_timestamp() - own.last));
    refusal := case
        -- The last 10,000 of a chat's 50,000 messages are reserved for staff and for viewers who have written little.
        when c.last_message_number >= 50000
            or own.total >= case when staff then 5000 when c.last_message_number < 40000 then 300 else 10 end then 'full'
        when staff then null
        when stage.is_banned(show, person) then 'banned'
        when not (stage.chat_rules(show) -> 'is_open')::boolean then 'closed'
        when c.is_questions_only and comment !~ '[?？]' then 'no_question'
        when c.slow_mode_seconds > 0 and seconds > 0 then 'slow'
        when own.recent >= 5 then 'fast' end;
    if refusal is null then
        message := stage.message_json(stage.append_message(show, person, staff, comment, form_key, linked => linked));
    end if;
end $$;

-- A tip does not lift a ban: a banned user's tip appears without its text.
create or replace function add_tip_message(show uuid, person uuid, comment text, paid_by uuid, paid_in text, paid text,
    anonymous boolean) returns void language sql as $$
    select stage.lock_chat(show);
    select stage.append_message(show, person, false, case when stage.is_banned(show, person) then '' else comment end, null,
        paid_by, paid_in, paid)
    where not exists (select from stage.messages where order_id = paid_by);
    update stage.messages set is_anonymous = true, name = null, speaker = number where order_id = paid_by and anonymous
$$;

-- Hides the message `one`, and all messages of `person`; either may be null. Returns how many were visible.
create or replace function hide_messages(show uuid, one integer, person uuid) returns bigint language sql as $$
    select stage.ensure_chat(show);
    update stage.chats set has_unbatched_changes = true where show_id = show;
    with hidden as (
        update stage.messages set hidden_in_batch = (select last_batch_number + 1 from stage.chats where show_id = show)
        where show_id = show and (number = one or user_id = person) and hidden_in_batch is null returning 1)
    select count(*) from hidden
$$;

-- Returns null, or why the reactions were rejected. Idempotent by key.
create or replace function add_reactions(show uuid, person uuid, counts bigint[], form_key uuid) returns text language plpgsql as $$
begin
    if stage.is_banned(show, person) then return 'banned'; end if;
    if not (stage.chat_rules(show) -> 'is_open')::boolean then return 'closed'; end if;
    perform stage.ensure_chat(show);
    insert into stage.reaction_counts as t (show_id, user_id, heart, clap, fire, laugh, idempotency_keys)
    values (show, person, counts[1], counts[2], counts[3], counts[4], array[form_key])
    on conflict (show_id, user_id) do update set heart = t.heart + counts[1], clap = t.clap + counts[2],
        fire = t.fire + counts[3], laugh = t.laugh + counts[4], idempotency_keys = form_key || t.idempotency_keys[1:7], last_reacted_at = now()
    where form_key <> all (t.idempotency_keys) and t.last_reacted_at <= now() - interval '1 second';
    if found or exists (select from stage.reaction_counts where show_id = show and user_id = person and form_key = any (idempotency_keys)) then
        return null;
    end if;
    return 'fast';
end $$;

create or replace function reaction_totals(show uuid) returns jsonb language sql stable as $$
    select jsonb_build_object('heart', coalesce(sum(heart), 0), 'clap', coalesce(sum(clap), 0),
        'fire', coalesce(sum(fire), 0), 'laugh', coalesce(sum(laugh), 0))
    from stage.reaction_counts where show_id = show
$$;

-- All viewers read the same numbered batches, so that an edge asks once for all of them. Closes the next batch if
-- something has changed or 5 seconds have passed, and never within 500 ms of the last one. Slow viewers ask for each
-- batch once more, after it has left the cache. So an edge asks about four times a second. Of several callers one
-- closes it: the others find another `last_batch_number`.
create or replace function close_batch(c chats) returns void language plpgsql as $$
declare
    news jsonb;
begin
    if clock_timestamp() between c.closed_at and c.closed_at + interval '500 milliseconds' then return; end if;
    select jsonb_build_object('state', s.state, 'viewers', stage.viewer_count(s.show_id), 'offer', stage.current_offer(s.show_id),
        'rules', stage.chat_rules(s.show_id), 'reactions', stage.reaction_totals(s.show_id)) into news
    from stage.live_shows() s where s.show_id = c.show_id;
    update stage.chats set last_batch_number = last_batch_number + 1, closed_at = clock_timestamp(), last_batched_message_number = last_message_number, last_batch_metadata = news, has_unbatched_changes = false
    where show_id = c.show_id and last_batch_number = c.last_batch_number and news is not null
        and (has_unbatched_changes or last_batch_metadata <> news or clock_timestamp() not between closed_at and closed_at + interval '5 seconds');
end $$;

-- The batches from `wanted` to the newest as one. `batch` is null while `wanted` is open; `is_ahead`: it has not begun.
-- Batch 0, and a span of more than 200 messages, has the last 200 messages and `is_whole`: the reader drops all others
-- up to the number `last`.
create or replace function poll_chat_batch(show uuid, wanted bigint, out batch jsonb, out is_ahead boolean) language plpgsql as $$
declare
    c stage.chats;
    shown jsonb;
    is_whole boolean;
begin
    perform stage.ensure_chat(show_id) from stage.live_shows() where show_id = show;
    select * into c from stage.chats where show_id = show;
    is_ahead := not found or wanted > c.last_batch_number + 1;
    if is_ahead then return; end if;
    perform stage.close_batch(c);
    select * into c from stage.chats where show_id = show;
    if wanted > c.last_batch_number then return; end if;

    select coalesce(jsonb_agg(one order by number), '[]') into shown from (
        select number, stage.message_json(m) as one from stage.messages m
        where show_id = show and m.batch between wanted and c.last_batch_number and hidden_in_batch is null
        order by m.batch desc, number desc limit 200) newest;
    is_whole := wanted = 0 or jsonb_array_length(shown) = 200;
    batch := c.last_batch_metadata || jsonb_build_object('n', c.last_batch_number, 'last', c.last_batched_message_number, 'is_whole', is_whole, 'messages', shown,
        'pinned', stage.pinned_message(show),
        'hidden', array(select number from stage.messages
            where not is_whole and show_id = show and hidden_in_batch between wanted and c.last_batch_number order by number));
end $$;
