-- Views and functions over the tables of migrations/telegram/0007_channel_posts.sql.

-- is_settled: the state is the outcome of `revision`.
create or replace view v_posts as
    select p.placement_id, p.revision, p.state, p.reason, p.due_at is null as is_settled,
        case when p.message_id is not null then p.sent_at end as sent_at,
        case when c.username is not null then 'https://t.me/' || c.username || '/' || p.message_id
            when p.chat_id < -1000000000000 then 'https://t.me/c/' || -(p.chat_id + 1000000000000) || '/' || p.message_id
        end as url
    from channel_posts p left join channels c using (channel_id);

-- The posts with a call to come, and when the channel's limits allow the call. A limit of 0 is no limit. The half
-- second covers calls that reach Telegram with different delays. A search sends nothing to the channel.
create or replace function pending_post_calls(per_second float8, per_minute integer)
returns table (placement_id uuid, bot text, channel_id uuid, is_search boolean, available_at timestamptz)
language sql stable as $$
    select p.placement_id, p.bot, p.channel_id, p.state = 'sending',
        greatest(p.due_at, case when p.state <> 'sending' then greatest(pace.blocked_until,
            pace.recent_call_times[cardinality(pace.recent_call_times)] + interval '1 second' / nullif(per_second, 0),
            pace.recent_call_times[cardinality(pace.recent_call_times) - per_minute + 1] + interval '60.5 seconds') end)
    from channel_posts p left join post_rate_limits pace using (channel_id) where p.due_at is not null
$$;

-- A sendMessage that Telegram has not carried out does not count against the channel's limits.
create or replace function release_send_quota(p channel_posts, pause interval) returns void language sql as $$
    update channel_posts set state = 'waiting', due_at = now() + pause where placement_id = p.placement_id;
    update post_rate_limits set recent_call_times = array_remove(recent_call_times, p.sent_at) where channel_id = p.channel_id;
$$;

-- A post whose sendMessage got no response is searched for by forwarding the chat's messages one by one. Returns the
-- next message id to try; 0: the post is not in the chat; null: that cannot be determined. A chat's ids count up, and
-- deleted messages leave gaps. The search begins after the bot's previous post, or 20 ids before its next one, and ends
-- after a gap of 20 ids. Such a gap proves the chat's end only if the bot has posted there within the hour, because
-- over days more messages get deleted. In a basic group a gap proves nothing: its ids are shared with the bot's other
-- chats. Two calls in flight may overtake each other, so the order of `sent_at` does not identify the previous post.
create or replace function next_searched_id(p channel_posts) returns bigint language sql stable as $$
    with known as (select message_id, sent_at from channel_posts where chat_id = p.chat_id and message_id is not null),
    ends as (
        select coalesce(p.last_searched_message_id, greatest(p.previous_message_id,
                min(greatest(message_id - 21, 0)) filter (where sent_at between p.sent_at and p.sent_at + interval '5 minutes'))) as low,
            greatest(max(message_id) filter (where sent_at < p.sent_at + interval '5 minutes'), p.last_unrelated_message_id) + 20 as high,
            bool_or(sent_at between p.sent_at - interval '1 hour' and p.sent_at + interval '5 minutes') as is_recent
        from known)
    select case when low is not null and p.unrelated_message_count < 10 then coalesce(
        (select min(id) from generate_series(low + 1, least(high, low + 1000)) id where id not in (select message_id from known)),
        case when is_recent and p.chat_id < -1000000000000 and high <= low + 1000 then 0 end) end
    from ends
$$;

-- Claims the post's next call for `claim`, or settles the post where no call is needed; `method` is null then.
create or replace function begin_post_call(id uuid, claim interval, out method text, out parameters jsonb, out call_number integer,
    out link text, out sent_html text) language plpgsql as $$
declare
    p channel_posts;
    c channels;
    outcome text;
    next_id bigint;
begin
    select * into p from channel_posts where placement_id = id and due_at <= now() for update skip locked;
    if not found then
        return;
    end if;
    select * into c from channels where channel_id = p.channel_id;
    if p.state = 'waiting' then
        outcome := case when p.is_withdrawn then 'withdrawn' when p.not_after <= now() then 'missed'
            when c.course_id is null or c.unapproved_admin_rights is not null then 'refused' end;
        method := 'sendMessage';
        parameters := p.body || jsonb_build_object('chat_id', c.chat_id);
    elsif p.state = 'sending' then
        next_id := next_searched_id(p);
        -- A call that Telegram has broken off may still be carried out, so the chat is searched again three minutes
        -- later.
        if next_id = 0 and p.is_interrupted then
            update channel_posts set is_interrupted = false, last_searched_message_id = null, unrelated_message_count = 0, method = null,
                due_at = sent_at + interval '3 minutes'
            where placement_id = id;
            return;
        elsif next_id = 0 then
            perform release_send_quota(p, '0');
            return;
        end if;
        outcome := case when next_id is null or c.added_by is null then 'unconfirmed' end;
        method := 'forwardMessage';
        parameters := jsonb_build_object('chat_id', c.added_by, 'from_chat_id', p.chat_id, 'message_id', next_id,
            'disable_notification', true);
    else
        -- An edit could put any text into the channel, so in a channel that has left its course a post can only be
        -- withdrawn.
        outcome := case when (c.course_id is null or c.unapproved_admin_rights is not null) and not p.is_withdrawn then 'sent' end;
        method := case when p.is_withdrawn and not p.is_undeletable then 'deleteMessage' else 'editMessageText' end;
        parameters := jsonb_build_object('chat_id', p.chat_id, 'message_id', p.message_id)
            || case method when 'deleteMessage' then '{}' else p.body end;
    end if;
    if outcome is not null then
        update channel_posts set state = outcome, due_at = null, method = null,
            reason = case when outcome in ('refused', 'sent') then 'chat not found' else '' end where placement_id = id;
        method := null;
        return;
    end if;

    call_number := p.call_number + 1;
    link := p.link;
    sent_html := case when link = '' and method = 'sendMessage' then p.body ->> 'text' else p.sent_html end;
    update channel_posts set method = begin_post_call.method, call_number = p.call_number + 1, due_at = now() + claim,
        sent_html = begin_post_call.sent_html,
        last_searched_message_id = next_id - 1, last_attempted_revision = case when next_id is null then revision else last_attempted_revision end
    where placement_id = id;
    if method = 'sendMessage' then
        update channel_posts set state = 'sending', chat_id = c.chat_id, sent_at = now(), last_unrelated_message_id = null, unrelated_message_count = 0,
            is_interrupted = false, previous_message_id = (select max(message_id) from channel_posts where chat_id = c.chat_id)
        where placement_id = id;
    end if;
    if next_id is null and c.channel_id is not null then
        insert into post_rate_limits as pace (channel_id, recent_call_times) values (c.channel_id, array[now()]) on conflict (channel_id)
        do update set recent_call_times = array(select t from unnest(pace.recent_call_times) t where t > now() - interval '61 seconds') || now();
    end if;
end $$;

-- Stores the response to a call. `result` is one of
--   done     Telegram has carried out the call; `answered_id` is the new message. For a search: the message is the post.
--   other    the search has found another message
--   absent   the message does not exist
--   later    Telegram has not carried out the call, and may do so after `pause` (a 429), or after a growing delay (null)
--   unknown  the call has no response. Its claim expires, as after a crash
--   refused  permanently rejected
create or replace function end_post_call(id uuid, number integer, result text, words text, answered_id bigint, pause interval)
returns void language plpgsql as $$
declare
    p channel_posts;
    delay interval;
begin
    select * into p from channel_posts where placement_id = id and call_number = number and method is not null for update;
    if not found then
        return;
    elsif result = 'unknown' then
        update channel_posts set is_interrupted = is_interrupted or method = 'sendMessage' where placement_id = id;
        return;
    end if;
    update channel_posts set method = null, consecutive_failure_count = case result when 'later' then consecutive_failure_count + 1 else 0 end
    where placement_id = id;

    if result = 'later' then
        delay := coalesce(pause, interval '1 second' * least(2 ^ least(p.consecutive_failure_count, 5), 30));
        update channel_posts set due_at = now() + delay where placement_id = id;
        if p.method = 'sendMessage' then
            perform release_send_quota(p, delay);
        end if;
        if pause is not null and p.method <> 'forwardMessage' then
            update post_rate_limits set blocked_until = greatest(blocked_until, now() + pause) where channel_id = p.channel_id;
        end if;
    elsif p.method = 'forwardMessage' and result in ('other', 'absent') then
        update channel_posts set due_at = now(), last_searched_message_id = last_searched_message_id + 1, unrelated_message_count = unrelated_message_count + (result = 'other')::integer,
            last_unrelated_message_id = case result when 'other' then last_searched_message_id + 1 else last_unrelated_message_id end
        where placement_id = id;
    elsif p.method = 'deleteMessage' and result = 'refused' then
        update channel_posts set is_undeletable = true, due_at = now() where placement_id = id;
    elsif p.state = 'sending' and result <> 'done' then
        update channel_posts set state = case p.method when 'sendMessage' then 'refused' else 'unconfirmed' end, reason = words,
            due_at = null
        where placement_id = id;
    else
        update channel_posts set reason = case result when 'refused' then words else '' end,
            message_id = case p.method when 'sendMessage' then answered_id when 'forwardMessage' then last_searched_message_id + 1
                else message_id end,
            state = case when result = 'refused' then 'sent'
                when is_withdrawn and (result = 'absent' or p.method = 'deleteMessage'
                    or p.method = 'editMessageText' and last_attempted_revision = revision) then 'withdrawn'
                when result = 'absent' then 'deleted' else 'sent' end,
            due_at = case when last_attempted_revision < revision and result <> 'absent' and p.method <> 'deleteMessage' then now() end
        where placement_id = id;
    end if;
end $$;
