-- What the bot adds to web-gateway's contacts (docs/reference/extending.md).

create or replace view v_contacts as
    select m.user_id, c.course_id from channel_members m join channels c using (channel_id)
    where m.user_id is not null and m.status = 'inside' and m.access_reason is distinct from 'staff';

-- A broadcast's page is for those who see all of its courses.
create or replace view v_contact_activity as
    select *, false as for_authors, null::bigint as number, null::text as detail, null::text as time_zone,
        false as is_at_venue, null::text as currency, null::bigint as amount, null::bigint as paid
    from (select m.user_id, 'channel' as kind, array[c.course_id] as courses, c.title,
            case when m.requested_at is not null then 'requested to join' when m.status in ('inside', 'manager') then 'in the channel'
                when m.status = 'banned' then 'banned by a channel administrator' else 'not in the channel' end as note,
            '/admin/channels/' || channel_id || '/members' as path, null::timestamptz as at
        from channel_members m join channels c using (channel_id) where c.course_id is not null
        union all select h.user_id, 'channel', array[c.course_id], c.title, 'not in the channel' as note,
            '/admin/channels/' || channel_id || '/members', null
        from channel_entitlements h join channels c using (channel_id)
        where h.access_reason = 'product' and c.course_id is not null
            and not exists (select from channel_members m where m.user_id = h.user_id and m.channel_id = h.channel_id)
        union all select r.user_id, 'message', coalesce(b.courses, array[b.course_id]), r.subject,
            case r.outcome when 'waiting' then 'not sent yet' when 'by_telegram' then 'sent via Telegram'
                when 'by_email' then 'sent by email' when 'unreachable' then 'unreachable'
                when 'limited' then 'over the daily limit' when 'failed' then 'failed or unconfirmed'
                else 'Message cancelled' end as note,
            '/admin/messages/' || broadcast_id, r.started_at
        from v_broadcast_recipients r join broadcasts b using (broadcast_id)) rows;
