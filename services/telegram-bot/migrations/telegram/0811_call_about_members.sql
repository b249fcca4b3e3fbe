-- Why: each call to Telegram about a member is chosen from the member's row, and stored as an intent before it is made.
-- handlers/members/doorkeeper.hpp says what a crash does.
-- Code before this migration still works: it knows no channels.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- The member with the right that its account has at this moment: a sweep may be seconds old.
create function with_fresh_right(m channel_members) returns channel_members language plpgsql stable as $$
declare
    account uuid := (select user_id from accounts.v_students where telegram_id = m.telegram_id);
    holder uuid;
    r record;
begin
    m.has_right := false;
    m.user_id := coalesce(m.user_id, account);
    for holder in select account where account is not null
        union all select user_id from accounts.v_joined_accounts where joined_to = account
    loop
        select * into r from telegram.channel_rights() where channel_id = m.channel_id and user_id = holder
        order by why <> 'staff', until desc, why, source limit 1;
        if found then
            select true, account, r.why, r.source, r.until, null, null, false, false
            into m.has_right, m.user_id, m.why, m.source, m.until, m.loss, m.lost_at, m.is_sure, m.is_held;
            exit;
        end if;
    end loop;
    return m;
end $$;

-- What comes next for the member: a method of Telegram's, 'tell_loss', 'tell_wait', or null.
create function next_member_step(m channel_members, c channels) returns text language sql stable as $$
    select case
        when m.doubted_at is not null then 'getChatMember'
        when m.status = 'ejected' then 'unbanChatMember'
        when m.is_leaving then 'tell_loss'
        when m.asked_at is not null and m.has_right then 'approveChatJoinRequest'
        -- A request by another link, to a channel that is not on sale, is the author's own business.
        when m.asked_at is not null and coalesce(m.told_at < m.asked_at - interval '1 hour', true) and c.course_id is not null
            and (m.by_our_link or telegram.product_of_channel(c.channel_id) is not null) then 'tell_wait'
        -- A ban would replace the author's own, or hit a new administrator, so a fresh check comes first.
        when telegram.must_leave(m) and c.can_restrict and c.username is null and c.course_id is not null then
            case when m.checked_at > now() - interval '5 seconds' then 'banChatMember' else 'getChatMember' end end
$$;

-- `step` is a method of Telegram's, or news that the caller tells in the same transaction.
create type member_step as (step text, channel_id uuid, bot text, chat_id bigint, telegram_id bigint, claim text,
    ban_until bigint, invite_link text);

-- Claims the member's next step for 12 seconds, and stores its intent.
create function claim_member_step(m channel_members, c channels) returns setof member_step language plpgsql as $$
declare
    step text;
begin
    if m.doubted_at is null and (m.asked_at is not null or telegram.must_leave(m)) then
        m := telegram.with_fresh_right(m);
    end if;
    step := telegram.next_member_step(m, c);
    m.claimed_at := case when step not like 'tell%' then clock_timestamp() end;
    if step in ('approveChatJoinRequest', 'banChatMember', 'unbanChatMember') then
        m.doubted_at := m.claimed_at;
    end if;
    if step = 'banChatMember' and coalesce(m.ban_until < now() + interval '10 minutes', true) then
        m.ban_until := date_trunc('second', now()) + interval '1 hour';
    end if;
    update telegram.channel_members set has_right = m.has_right, user_id = m.user_id, why = m.why, source = m.source,
        until = m.until, loss = m.loss, lost_at = m.lost_at, is_sure = m.is_sure, is_held = m.is_held,
        claimed_at = m.claimed_at, doubted_at = m.doubted_at, ban_until = m.ban_until,
        is_managed = is_managed or step is not distinct from 'approveChatJoinRequest',
        is_leaving = case step when 'banChatMember' then true when 'tell_loss' then false else is_leaving end,
        told_at = case step when 'tell_wait' then now() else told_at end,
        due_at = case when step is not null then coalesce(m.claimed_at + interval '12 seconds', now()) end
    where channel_id = m.channel_id and telegram_id = m.telegram_id;
    if step is null then
        delete from telegram.channel_members
        where channel_id = m.channel_id and telegram_id = m.telegram_id and loss = 'erased' and not is_managed;
        return;
    end if;
    return next (step, c.channel_id, c.bot, c.chat_id, m.telegram_id, coalesce(m.claimed_at::text, ''),
        coalesce(extract(epoch from m.ban_until)::bigint, 0), '')::telegram.member_step;
end $$;

-- Up to `most` steps of these bots. People who wait at the door come first, then links, then removals that have begun.
create function claim_member_steps(bots text[], most integer) returns setof member_step language plpgsql set jit = off as $$
declare
    r record;
    n integer;
begin
    bots := array(select unnest(bots) except select bot from telegram.member_pauses where until > now());
    return query with due as (
        select d.channel_id, c.bot, c.chat_id, d.link_due_at <= now() and c.can_invite as is_link
        from telegram.channel_doors d join telegram.channels c using (channel_id)
        where c.bot = any (bots) and c.course_id is not null and c.username is null
            and ((d.link_due_at <= now() and c.can_invite) or (d.count_due_at <= now() and (c.can_invite or c.can_restrict)))
        order by d.invite_link is not null limit most / 2 for no key update of d skip locked)
        update telegram.channel_doors d
        set link_due_at = case when is_link then now() + interval '12 seconds' else link_due_at end,
            count_due_at = case when is_link then count_due_at else now() + interval '12 seconds' end
        from due where due.channel_id = d.channel_id
        returning case when not is_link then 'getChatMemberCount' when d.invite_link is null then 'createChatInviteLink'
            else 'editChatInviteLink' end, d.channel_id, due.bot, due.chat_id, 0::bigint, '', 0::bigint, coalesce(d.invite_link, '');
    get diagnostics n = row_count;
    most := most - n;
    for r in select m, c from telegram.channel_members m join telegram.channels c using (channel_id)
        where m.due_at <= now() and c.bot = any (bots) and (c.can_invite or c.can_restrict)
        order by m.asked_at is null, not m.is_leaving, m.loss is null, m.checked_at desc nulls last
        limit most + 50 for no key update of m skip locked -- a row may turn out to need no step
    loop
        exit when most = 0;
        return query select * from telegram.claim_member_step(r.m, r.c);
        get diagnostics n = row_count;
        most := most - n;
    end loop;
end $$;

-- Stores what Telegram has said: `result` of a call that it carried out, else null. `refusal` is its description of a
-- 400 or 403, and null where the outcome is unknown. An answer that comes after another claim changes nothing.
create function settle_member_call(channel uuid, person bigint, claim timestamptz, method text, result jsonb, refusal text)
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
    if m.asked_at <= claim and (found_status in ('inside', 'manager', 'banned')
        or refusal ~ 'HIDE_REQUESTER_MISSING|USER_ALREADY_PARTICIPANT|deactivated') then
        m.asked_at := null;
    end if;
    if found_status is null then -- the doubt stays, so getChatMember settles the outcome
        update telegram.channel_members set asked_at = m.asked_at, claimed_at = null, tries = tries + 1,
            due_at = now() + least(2 ^ least(tries, 9) - 1, case when refusal is null then 5 else 300 end) * interval '1 second'
        where channel_id = channel and telegram_id = person;
        return;
    end if;
    update telegram.channel_members set status = found_status, asked_at = m.asked_at, claimed_at = null, due_at = now(),
        tries = case when method <> 'getChatMember' or (m.asked_at is null and loss is null) then 0 else tries end,
        doubted_at = case when doubted_at > claim then doubted_at end,
        checked_at = case when method = 'getChatMember' then now() else checked_at end,
        is_managed = is_managed and (found_status in ('inside', 'manager') or doubted_at > claim) is true,
        is_leaving = is_leaving and found_status in ('ejected', 'left'),
        name = case when result ? 'user' and loss is distinct from 'erased'
            then concat_ws(' ', result #>> '{user,first_name}', result #>> '{user,last_name}') else name end,
        username = case when result ? 'user' and loss is distinct from 'erased'
            then coalesce(result #>> '{user,username}', '') else username end
    where channel_id = channel and telegram_id = person;
end $$;

-- The same for the calls about a whole channel. A link whose answer got lost stays unused: nobody knows it.
create function settle_door_call(channel uuid, method text, result jsonb, refusal text) returns void language sql as $$
    update telegram.channel_doors set member_count = coalesce(result::integer, member_count),
        count_due_at = now() + case when result is null and refusal is null then interval '5 seconds' else interval '1 hour' end
    where channel_id = channel and method = 'getChatMemberCount';
    update telegram.channel_doors set link_checked_at = now(),
        invite_link = case when result ->> 'is_revoked' = 'true' or refusal !~* 'not.modified' then null
            else coalesce(result ->> 'invite_link', invite_link) end,
        link_due_at = now() + case when result ->> 'is_revoked' = 'false' or refusal ~* 'not.modified' then interval '10 minutes'
            when refusal is not null and method = 'createChatInviteLink' then interval '1 minute'
            when result is null and refusal is null then interval '2 seconds' else interval '0' end
    where channel_id = channel and method <> 'getChatMemberCount';
$$;

create or replace view v_faults as
    select 'letters' as kind, null as course_id, null as user_id, min(created_at) as since, count(*) as n, null as people,
           max(problem) as detail, null as reasons
    from mail_queue where state = 'waiting' and problem <> '' having count(*) > 0
    union all
    select 'gifts_unknown', null, null, min(asked_at), count(*), null, null, null
    from gift_calls where state = 'unknown' and asked_at < now() - interval '20 minutes' having count(*) > 0
    union all
    select kind, course_id::text, null, since, n, people::text, detail, null from channel_faults
    union all
    select kind, course_id::text, null, since, n, null, title, null from member_faults;

create or replace view v_personal_data as
    select user_id, jsonb_build_object('letter', subject, 'course_id', course_id, 'written_at', started_at,
        'outcome', outcome) as data, null::bigint[] as courses
    from v_broadcast_recipients
    union all
    select user_id, jsonb_build_object('gift_in_telegram', gift_id, 'wanted_at', wanted_at, 'outcome', state), null
    from gift_calls where user_id is not null
    union all
    select * from member_personal_data;
