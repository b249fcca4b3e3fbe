-- The bot's problems and personal data, from all topics.

-- An unknown outcome is settled after 15 minutes at the latest, unless the list of transactions can't be read.
create or replace view v_problems as
    select kind, null::text as course_id, null::text as user_id, since, n, null::text as people, detail, null::text as reasons
    from mail_problems
    union all
    select 'gifts_unknown', null, null, min(requested_at), count(*), null, null, null
    from gift_calls where state = 'unknown' and requested_at < now() - interval '20 minutes' having count(*) > 0
    union all
    select kind, course_id::text, null, since, n, people::text, detail, null from channel_problems
    union all
    select kind, course_id::text, null, since, n, null, title, null from member_problems;

create or replace view v_personal_data as
    select user_id, jsonb_build_object('message', subject, 'course_id', course_id, 'written_at', started_at,
        'outcome', outcome) as data, null::bigint[] as courses
    from v_broadcast_recipients
    union all
    select user_id, jsonb_build_object('gift_in_telegram', gift_id, 'queued_at', queued_at, 'outcome', state), null
    from gift_calls where user_id is not null
    union all
    select * from member_personal_data;

-- Staff hold all channels of their courses, and are not asked to join them.
create or replace view v_home_items as
    select h.user_id, case when h.access_reason <> 'staff' and c.can_invite and not coalesce((
            select bool_or(m.status in ('inside', 'manager', 'banned')) from channel_members m
            where m.user_id = h.user_id and m.channel_id = h.channel_id), false)
        then 'channel_invite' else 'channel' end as kind,
        c.course_id, c.title, '/channels' as path, null::timestamptz as since, h.until,
        null::text as time_zone, false as is_at_venue
    from channel_entitlements h join channels c using (channel_id)
    where coalesce(h.until > now(), true);

create or replace view v_home_item_users as select user_id from channel_entitlements;

-- The Telegram users to whom a bot may write, for the outside check.
create or replace view v_reachable_users as
    select chat_id as telegram_id from chats c join bots b on b.name = c.bot where not is_group and unreachable_at is null;
