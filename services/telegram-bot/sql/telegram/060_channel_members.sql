-- Views and functions over the tables of migrations/telegram/0006_channel_members.sql.

-- Functions here read views of other schemas, which may be migrated later.
set local check_function_bodies = off;

-- Telegram bans one Telegram account, and the person can link another.
create or replace function is_banned_in_other_account(m channel_members) returns boolean language plpgsql stable as $$
declare
    ids uuid[] := array(select other_id from accounts.v_same_person where user_id = m.user_id);
begin
    return exists (select from telegram.retained_bans where channel_id = m.channel_id and user_id = any (ids))
        or exists (select from telegram.channel_members
            where channel_id = m.channel_id and user_id = any (ids) and status = 'banned' and telegram_id <> m.telegram_id);
end $$;

-- The product that sells the channel; one with nothing else comes first. Null: the channel is not on sale.
create or replace function product_of_channel(channel uuid) returns uuid language sql stable as $$
    select product_id from catalog.v_item_offers where item_id = channel and state = 'on_sale'
    order by can_be_paid desc, is_alone desc, created_at desc limit 1
$$;

-- Why the member has no access. `is_confirmed_loss`: a record says so, and not just the absence of a row.
create or replace function access_loss_reason(m channel_members, out access_loss_cause text, out is_confirmed_loss boolean) language plpgsql stable as $$
declare
    account uuid := coalesce((select merged_into from accounts.v_merged_accounts where user_id = m.user_id), m.user_id);
begin
    access_loss_cause := case
        when m.access_reason is null then 'never_had'
        when exists (select from accounts.v_closed_accounts where user_id = account and merged_into is null) then 'erased'
        when exists (select from accounts.v_students where user_id = account and telegram_id is distinct from m.telegram_id)
            then 'unlinked'
        when m.access_reason = 'show' and exists (select from telegram.v_shows
            where show_id::text = m.source and telegram.show_channel_expiry(ends_at) <= now()) then 'show_over'
        when m.until <= now() then 'ended'
        when m.access_reason = 'product' then (select case when is_complimentary then 'revoked' else 'refunded' end
            from telegram.v_goods_sales where order_id = m.source::uuid and item_id = m.channel_id and state = 'refunded')
        when m.access_reason = 'show' then (select 'show_cancelled' from telegram.v_shows
            where show_id = m.source::uuid and state = 'cancelled') end;
    is_confirmed_loss := access_loss_cause is not null;
    if access_loss_cause is null and m.access_reason = 'course' then
        access_loss_cause := case when coalesce(
            (select access_until from accounts.v_student_expiries where user_id = account and course_id = m.source::bigint),
            (select access_until from catalog.v_access_expiries where course_id = m.source::bigint)) <= now() then 'ended'
            when (select is_included_with_course from telegram.channels where channel_id = m.channel_id) then 'course_closed' end;
    elsif access_loss_cause is null and m.access_reason = 'show' then
        access_loss_cause := (select 'ticket_gone' from telegram.channel_shows where channel_id = m.channel_id and show_id = m.source::uuid);
    end if;
    access_loss_cause := coalesce(access_loss_cause, 'revoked');
end $$;

-- An unconfirmed loss of access must last 20 seconds, so that a view which is empty for a moment removes nobody.
create or replace function is_due_for_removal(m channel_members) returns boolean language sql stable as $$
    select m.status = 'inside' and m.is_managed and m.access_loss_cause is not null
        and (m.is_confirmed_loss or (not m.is_held and m.lost_at < now() - interval '20 seconds'))
$$;

-- The rights of an account that was merged into another count for that other one, before their slices have moved them.
create or replace function refresh_channel_entitlements(c channels) returns void language plpgsql as $$
begin
    with fresh as materialized (
        select distinct on (1) coalesce(j.merged_into, r.user_id) as user_id, r.access_reason, r.source, r.until
        from telegram.channel_rights() r left join accounts.v_merged_accounts j using (user_id)
        where r.channel_id = c.channel_id and (r.access_reason <> 'staff' or c.username is null)
        order by 1, r.access_reason <> 'staff', r.until desc, r.access_reason, r.source),
    gone as (delete from telegram.channel_entitlements h
        where h.channel_id = c.channel_id and not exists (select from fresh f where f.user_id = h.user_id))
    insert into telegram.channel_entitlements
    select c.channel_id, * from (select * from fresh
        except select user_id, access_reason, source, until from telegram.channel_entitlements where channel_id = c.channel_id) changed
    on conflict (user_id, channel_id) do update set access_reason = excluded.access_reason, source = excluded.source, until = excluded.until;
end $$;

-- Records who has gained or lost access. Unconfirmed losses are held for the author's approval if the course is not
-- connected, or if they affect half of the managed members (at least 10, and always from 100).
create or replace function reconcile_members(c channels) returns void language plpgsql as $$
declare
    unsure integer;
    managed integer;
begin
    update telegram.channel_members m set has_access = true, user_id = h.user_id, access_reason = h.access_reason, source = h.source,
        until = h.until, access_loss_cause = null, lost_at = null, is_confirmed_loss = false, is_held = false
    from telegram.channel_entitlements h join accounts.v_students s using (user_id)
    where h.channel_id = c.channel_id and m.channel_id = c.channel_id and m.telegram_id = s.telegram_id
        and (m.has_access, m.user_id, m.access_reason, m.source, m.until) is distinct from (true, h.user_id, h.access_reason, h.source, h.until);

    -- Staff who unlink Telegram stay until they link another account.
    update telegram.channel_members m set has_access = false, lost_at = now(),
        (access_loss_cause, is_confirmed_loss) = (select * from telegram.access_loss_reason(m))
    where m.channel_id = c.channel_id and m.access_loss_cause is null and (m.has_access or m.is_managed)
        and not exists (select from telegram.channel_entitlements h join accounts.v_students s using (user_id)
            where h.channel_id = c.channel_id and s.telegram_id = m.telegram_id)
        and not exists (select from telegram.channel_entitlements h join accounts.v_students s using (user_id)
            where h.channel_id = c.channel_id and h.user_id = m.user_id and h.access_reason = 'staff' and s.telegram_id is null);

    select count(*) filter (where access_loss_cause is not null and not is_confirmed_loss), count(*) into unsure, managed
    from telegram.channel_members where channel_id = c.channel_id and status = 'inside' and is_managed;
    if unsure >= least(100, greatest(10, managed / 2)) or (unsure > 0
        and not exists (select from catalog.v_course_titles where course_id = c.course_id and state = 'connected')) then
        update telegram.channel_members set is_held = true
        where channel_id = c.channel_id and status = 'inside' and is_managed and access_loss_cause is not null and not is_confirmed_loss and not is_held;
    end if;
end $$;

-- Makes due the members who need a call to Telegram. A bot can't list a channel's members, so each sweep also checks a
-- few people: those who have access and were never seen, and members whose last check is a day old.
create or replace function plan_member_calls(c channels) returns void language plpgsql as $$
begin
    update telegram.channel_members m set due_at = now()
    where m.channel_id = c.channel_id and m.due_at is null and ((m.requested_at is not null and m.has_access)
        or (c.can_restrict and c.username is null and telegram.is_due_for_removal(m)));
    if c.username is not null or not (c.can_invite or c.can_restrict) then
        return;
    end if;
    insert into telegram.channel_members (channel_id, telegram_id, user_id, status_stale_since, due_at)
    select c.channel_id, s.telegram_id, s.user_id, now(), now()
    from telegram.channel_entitlements h join accounts.v_students s using (user_id)
    where h.channel_id = c.channel_id and s.telegram_id is not null
        and not exists (select from telegram.channel_members m where m.channel_id = c.channel_id and m.telegram_id = s.telegram_id)
    limit 5 on conflict do nothing;
    update telegram.channel_members set status_stale_since = now(), due_at = now()
    where channel_id = c.channel_id and due_at is null and telegram_id in (select telegram_id from telegram.channel_members
        where channel_id = c.channel_id and due_at is null and status in ('inside', 'manager', 'banned')
            and coalesce(checked_at, seen_at) < now() - interval '1 day' order by checked_at nulls first limit 5);
end $$;

-- Sweeps the channels that are due, for about a second. True: more may be due.
create or replace function sweep_channels() returns boolean language plpgsql set jit = off as $$
declare
    c telegram.channels;
    began timestamptz;
begin
    insert into telegram.channel_invite_links (channel_id) select channel_id from telegram.channels n
    where course_id is not null and not exists (select from telegram.channel_invite_links where channel_id = n.channel_id)
    on conflict do nothing;
    loop
        select n.* into c from telegram.channel_invite_links d join telegram.channels n using (channel_id)
        where d.sweep_due_at <= now() order by d.sweep_due_at limit 1 for no key update of d skip locked;
        if not found then
            return false;
        end if;
        began := clock_timestamp();
        perform telegram.refresh_channel_entitlements(c);
        if c.course_id is not null then -- a channel without a course removes nobody
            perform telegram.reconcile_members(c);
            perform telegram.plan_member_calls(c);
        end if;
        -- A large channel is swept less often. A link older than the bot's administrator role is invalid.
        update telegram.channel_invite_links set sweep_due_at = clock_timestamp()
                + least(interval '15 seconds', greatest(interval '4 seconds', 20 * (clock_timestamp() - began))),
            link_due_at = case when link_checked_at < c.admin_since and link_due_at > now() + interval '15 seconds'
                then now() else link_due_at end
        where channel_id = c.channel_id;
        if clock_timestamp() > now() + interval '1 second' then
            return true;
        end if;
    end loop;
end $$;

-- Erases users whose accounts were deleted, and obsolete rows. A member whom the bot admitted keeps its Telegram id
-- until it is removed.
create or replace function purge_members() returns void language plpgsql as $$
begin
    -- A sweep changes the same rows in another order. It locks its row of channel_invite_links, which serializes the
    -- two.
    perform from telegram.channel_invite_links order by channel_id for no key update;
    update telegram.channel_members m set user_id = j.merged_into from accounts.v_merged_accounts j where j.user_id = m.user_id;
    delete from telegram.channel_entitlements h using accounts.v_closed_accounts e where e.user_id = h.user_id;
    insert into telegram.retained_bans select user_id, channel_id
    from telegram.channel_members join accounts.v_closed_accounts using (user_id) where status = 'banned' on conflict do nothing;
    update telegram.channel_members set name = '', username = '', language_code = '', user_id = null, has_access = false,
        access_reason = null, source = null, until = null, access_loss_cause = 'erased', lost_at = now(), is_confirmed_loss = true, is_held = false
    where (channel_id, telegram_id) in (
        select channel_id, telegram_id from telegram.channel_members join accounts.v_closed_accounts using (user_id)
        union select channel_id, telegram_id from telegram.channel_members join accounts.v_unlinked_chats using (telegram_id)
        where seen_at <= left_at and user_id is null and access_loss_cause is distinct from 'erased');
    delete from telegram.channel_members
    where not is_managed and not is_being_removed and status <> 'ejected'
        and (access_loss_cause = 'erased' or (seen_at < now() - interval '90 days'
            and (status in ('unknown', 'left') or (status = 'banned' and user_id is null))));
end $$;

create or replace view member_problems as
    select case when m.is_held then 'channel_removals_held' else 'channel_members_stuck' end as kind, c.course_id,
        min(coalesce(m.lost_at, m.requested_at)) as since, count(*) as n, c.title
    from channel_members m join channels c using (channel_id)
    where c.course_id is not null and c.username is null
        and ((m.is_managed and m.access_loss_cause is not null and m.status = 'inside' and (m.is_held or m.lost_at < now() - interval '10 minutes'))
            or (m.due_at is not null and m.attempt_count >= 5 and (m.requested_at is not null or m.status = 'ejected')))
    group by 1, c.channel_id;

create or replace view member_personal_data as
    select m.user_id, jsonb_build_object('telegram_channel', c.title, 'name', m.name, 'username', m.username,
        'status', m.status, 'seen_at', m.seen_at, 'asked_to_join_at', m.requested_at) as data, null::bigint[] as courses
    from channel_members m join channels c using (channel_id) where m.user_id is not null;

-- The member with the access that its account has at this moment: a sweep may be seconds old.
create or replace function with_current_access(m channel_members) returns channel_members language plpgsql stable as $$
declare
    account uuid := (select user_id from accounts.v_students where telegram_id = m.telegram_id);
    holder uuid;
    r record;
begin
    m.has_access := false;
    m.user_id := coalesce(m.user_id, account);
    for holder in select account where account is not null
        union all select user_id from accounts.v_merged_accounts where merged_into = account
    loop
        select * into r from telegram.channel_rights() where channel_id = m.channel_id and user_id = holder
        order by access_reason <> 'staff', until desc, access_reason, source limit 1;
        if found then
            select true, account, r.access_reason, r.source, r.until, null, null, false, false
            into m.has_access, m.user_id, m.access_reason, m.source, m.until, m.access_loss_cause, m.lost_at, m.is_confirmed_loss, m.is_held;
            exit;
        end if;
    end loop;
    return m;
end $$;

-- What comes next for the member: a method of Telegram's, 'notify_removed', 'notify_waiting', or null. Each call about
-- a member is stored as an intent before it is made. handlers/members/membership_worker.hpp says what a crash does.
create or replace function next_member_step(m channel_members, c channels) returns text language sql stable as $$
    select case
        when m.status_stale_since is not null then 'getChatMember'
        when m.status = 'ejected' then 'unbanChatMember'
        when m.is_being_removed then 'notify_removed'
        -- The request of a banned person waits in Telegram, where the channel's administrators can approve it.
        when m.requested_at is not null and m.has_access then
            case when not telegram.is_banned_in_other_account(m) then 'approveChatJoinRequest' end
        -- A request by another link, to a channel that is not on sale, is left to the author.
        when m.requested_at is not null and coalesce(m.notified_at < m.requested_at - interval '1 hour', true) and c.course_id is not null
            and (m.joined_by_invite_link or telegram.product_of_channel(c.channel_id) is not null) then 'notify_waiting'
        -- A ban would replace the author's own, or hit a new administrator, so a fresh check comes first.
        when telegram.is_due_for_removal(m) and c.can_restrict and c.username is null and c.course_id is not null then
            case when m.checked_at > now() - interval '5 seconds' then 'banChatMember' else 'getChatMember' end end
$$;

-- Claims the member's next step for 12 seconds, and stores its intent.
create or replace function claim_member_step(m channel_members, c channels) returns setof member_step language plpgsql as $$
declare
    step text;
begin
    if m.status_stale_since is null and (m.requested_at is not null or telegram.is_due_for_removal(m)) then
        m := telegram.with_current_access(m);
    end if;
    step := telegram.next_member_step(m, c);
    m.claimed_at := case when step not like 'notify%' then clock_timestamp() end;
    if step in ('approveChatJoinRequest', 'banChatMember', 'unbanChatMember') then
        m.status_stale_since := m.claimed_at;
    end if;
    if step = 'banChatMember' and coalesce(m.ban_until < now() + interval '10 minutes', true) then
        m.ban_until := date_trunc('second', now()) + interval '1 hour';
    end if;
    update telegram.channel_members set has_access = m.has_access, user_id = m.user_id, access_reason = m.access_reason, source = m.source,
        until = m.until, access_loss_cause = m.access_loss_cause, lost_at = m.lost_at, is_confirmed_loss = m.is_confirmed_loss, is_held = m.is_held,
        claimed_at = m.claimed_at, status_stale_since = m.status_stale_since, ban_until = m.ban_until,
        is_managed = is_managed or step is not distinct from 'approveChatJoinRequest',
        is_being_removed = case step when 'banChatMember' then true when 'notify_removed' then false else is_being_removed end,
        notified_at = case step when 'notify_waiting' then now() else notified_at end,
        due_at = case when step is not null then coalesce(m.claimed_at + interval '12 seconds', now()) end
    where channel_id = m.channel_id and telegram_id = m.telegram_id;
    if step is null then
        delete from telegram.channel_members
        where channel_id = m.channel_id and telegram_id = m.telegram_id and access_loss_cause = 'erased' and not is_managed;
        return;
    end if;
    return next (step, c.channel_id, c.bot, c.chat_id, m.telegram_id, coalesce(m.claimed_at::text, ''),
        coalesce(extract(epoch from m.ban_until)::bigint, 0), '')::telegram.member_step;
end $$;

-- Up to `most` steps of these bots. Join requests come first, then links, then removals that have begun.
create or replace function claim_member_steps(bots text[], most integer) returns setof member_step language plpgsql set jit = off as $$
declare
    r record;
    n integer;
begin
    bots := array(select unnest(bots) except select bot from telegram.membership_rate_limits where until > now());
    return query with due as (
        select d.channel_id, c.bot, c.chat_id, d.link_due_at <= now() and c.can_invite as is_link
        from telegram.channel_invite_links d join telegram.channels c using (channel_id)
        where c.bot = any (bots) and c.course_id is not null and c.username is null
            and ((d.link_due_at <= now() and c.can_invite) or (d.count_due_at <= now() and (c.can_invite or c.can_restrict)))
        order by d.invite_link is not null limit most / 2 for no key update of d skip locked)
        update telegram.channel_invite_links d
        set link_due_at = case when is_link then now() + interval '12 seconds' else link_due_at end,
            count_due_at = case when is_link then count_due_at else now() + interval '12 seconds' end
        from due where due.channel_id = d.channel_id
        returning case when not is_link then 'getChatMemberCount' when d.invite_link is null then 'createChatInviteLink'
            else 'editChatInviteLink' end, d.channel_id, due.bot, due.chat_id, 0::bigint, '', 0::bigint, coalesce(d.invite_link, '');
    get diagnostics n = row_count;
    most := most - n;
    for r in select m, c from telegram.channel_members m join telegram.channels c using (channel_id)
        where m.due_at <= now() and c.bot = any (bots) and (c.can_invite or c.can_restrict)
        order by m.requested_at is null, not m.is_being_removed, m.access_loss_cause is null, m.checked_at desc nulls last
        limit most + 50 for no key update of m skip locked -- a row may turn out to need no step
    loop
        exit when most = 0;
        return query select * from telegram.claim_member_step(r.m, r.c);
        get diagnostics n = row_count;
        most := most - n;
    end loop;
end $$;

-- Stores what Telegram has said: `result` of a call that it carried out, else null. `refusal` is its description of a
-- 400 or 403, and null where the outcome is unknown. A response that comes after another claim changes nothing.
create or replace function end_member_call(channel uuid, person bigint, claim timestamptz, method text, result jsonb, refusal text)
returns void language plpgsql as $$
declare
    m telegram.channel_members;
    found_status text;
begin
    select * into m from telegram.channel_members where channel_id = channel and telegram_id = person and claimed_at = claim
    for no key update;
    if not found then
        return;
    end if;
    found_status := case
        when result is null then case when method = 'getChatMember' and refusal ~* 'user not found|member not found|PARTICIPANT_ID'
            then 'left' end
        when method = 'approveChatJoinRequest' then 'inside'
        when method = 'banChatMember' then 'ejected'
        when method = 'unbanChatMember' then 'left'
        when result ->> 'status' in ('creator', 'administrator') then 'manager'
        when result ->> 'status' = 'kicked' then
            case when result ->> 'until_date' = extract(epoch from m.ban_until)::bigint::text then 'ejected' else 'banned' end
        when result ->> 'status' = 'member' or result ->> 'is_member' = 'true' then 'inside'
        else 'left' end;
    if m.requested_at <= claim and (found_status in ('inside', 'manager', 'banned')
        or refusal ~ 'HIDE_REQUESTER_MISSING|USER_ALREADY_PARTICIPANT|deactivated') then
        m.requested_at := null;
    end if;
    if found_status is null then -- the status stays uncertain, so getChatMember settles the outcome
        update telegram.channel_members set requested_at = m.requested_at, claimed_at = null, attempt_count = attempt_count + 1,
            due_at = now() + least(2 ^ least(attempt_count, 9) - 1, case when refusal is null then 5 else 300 end) * interval '1 second'
        where channel_id = channel and telegram_id = person;
        return;
    end if;
    update telegram.channel_members set status = found_status, requested_at = m.requested_at, claimed_at = null, due_at = now(),
        attempt_count = case when method <> 'getChatMember' or (m.requested_at is null and access_loss_cause is null) then 0 else attempt_count end,
        status_stale_since = case when status_stale_since > claim then status_stale_since end,
        checked_at = case when method = 'getChatMember' then now() else checked_at end,
        is_managed = is_managed and (found_status in ('inside', 'manager') or status_stale_since > claim) is true,
        is_being_removed = is_being_removed and found_status in ('ejected', 'left'),
        name = case when result ? 'user' and access_loss_cause is distinct from 'erased'
            then concat_ws(' ', result #>> '{user,first_name}', result #>> '{user,last_name}') else name end,
        username = case when result ? 'user' and access_loss_cause is distinct from 'erased'
            then coalesce(result #>> '{user,username}', '') else username end
    where channel_id = channel and telegram_id = person;
end $$;

-- The same for the calls about a whole channel. A link whose response got lost stays unused: nobody knows it.
create or replace function end_channel_call(channel uuid, method text, result jsonb, refusal text) returns void language sql as $$
    update telegram.channel_invite_links set -- the planner may evaluate a cast of an argument although no row matches
        member_count = case when jsonb_typeof(result) = 'number' then result::integer else member_count end,
        count_due_at = now() + case when result is null and refusal is null then interval '5 seconds' else interval '1 hour' end
    where channel_id = channel and method = 'getChatMemberCount';
    update telegram.channel_invite_links set link_checked_at = now(),
        invite_link = case when result ->> 'is_revoked' = 'true' or refusal !~* 'not.modified' then null
            else coalesce(result ->> 'invite_link', invite_link) end,
        link_due_at = now() + case when result ->> 'is_revoked' = 'false' or refusal ~* 'not.modified' then interval '10 minutes'
            when refusal is not null and method = 'createChatInviteLink' then interval '1 minute'
            when result is null and refusal is null then interval '2 seconds' else interval '0' end
    where channel_id = channel and method <> 'getChatMemberCount';
$$;

create or replace view v_goods_ownership as
    select user_id, channel_id as item_id, false as is_owned,
        'This channel is included in your course. You can join it from your library without paying.' as note
    from channel_entitlements where access_reason = 'course'
    union all
    select account_of_member(telegram_id) as user_id, channel_id as item_id, false as is_owned,
        'An administrator has banned you from this channel. You cannot join until the school lifts the ban.' as note
    from channel_members where status = 'banned';

-- A ban holds for all accounts of the person, as in is_banned_in_other_account(). Runs as its owner, as a view does.
create or replace function banned_users() returns table (user_id uuid, item_id uuid)
language plpgsql stable security definer rows 10 set search_path = telegram, pg_temp as $$
begin
    return query with bans as (select unnest(array[m.user_id, account_of_member(m.telegram_id)]) as user_id, m.channel_id
            from channel_members m where m.status = 'banned'
        union select r.user_id, r.channel_id from retained_bans r)
    select distinct p.user_id, b.channel_id from bans b, lateral (
        select b.user_id union select s.other_id from accounts.v_same_person s where s.user_id = b.user_id) p
    where p.user_id is not null and not exists (select from channel_members m -- an administrator has admitted this account
        where m.channel_id = b.channel_id and m.user_id = p.user_id and m.status in ('inside', 'manager'));
end $$;

create or replace view v_goods_bans as select user_id, item_id from banned_users();

create or replace function is_included_for(channel uuid, person uuid) returns boolean
language sql stable security definer set search_path = telegram, pg_temp as $$
    select exists (select from channel_rights() where channel_id = channel and user_id = person and access_reason = 'course')
$$;

-- Read it by user_id. channel_entitlements has only the reason that lasts longest.
create or replace view v_included_goods as
    select user_id, channel_id as item_id from channel_entitlements where is_included_for(channel_id, user_id);
