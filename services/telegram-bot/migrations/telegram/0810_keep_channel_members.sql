-- Why: the bot lets in who has a closed channel, and takes out who has lost it. These tables hold what the bot knows of
-- the people in a channel, and the sweep compares that with the rights.
-- Code before this migration still works: it knows no channels.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- One row for each channel that has a course.
create table channel_doors (
    channel_id uuid primary key references channels on delete cascade,
    invite_link text, -- opening it makes a request to join, so the link alone lets nobody in
    link_due_at timestamptz not null default now(), -- when the link is made, or checked for a revocation
    link_checked_at timestamptz,
    member_count integer, -- Telegram's, with administrators and bots
    count_due_at timestamptz not null default now(),
    sweep_due_at timestamptz not null default now()
) with (fillfactor = 50);

-- channel_rights() as of the last sweep, with each person's longest right. The menu reads this table with every page.
create table channel_holders (
    channel_id uuid not null references channels on delete cascade,
    user_id uuid not null,
    why text not null,
    source text not null,
    until timestamptz,
    primary key (user_id, channel_id)
);
create index on channel_holders (channel_id);

create view v_channel_holders as select user_id from channel_holders;

-- A Telegram account that has asked to join, was seen joining, or has the channel.
create table channel_members (
    channel_id uuid not null references channels on delete cascade,
    telegram_id bigint not null,
    name text not null default '',
    username text not null default '',
    language_code text not null default '',
    -- banned: by a person; ejected: by the bot, whose ban is still to be lifted
    status text not null default 'unknown' check (status in ('unknown', 'inside', 'manager', 'left', 'banned', 'ejected')),
    is_managed boolean not null default false, -- leaves with the right: the bot let it in, or the author said so
    seen_at timestamptz not null default now(), -- Telegram's last update about it
    checked_at timestamptz,                     -- the last answer of getChatMember
    doubted_at timestamptz,                     -- `status` may be wrong since then, so getChatMember comes first
    asked_at timestamptz,                       -- of a request to join that has no answer
    by_our_link boolean not null default false, -- that request
    told_at timestamptz,                        -- when it was last told why a request waits

    has_right boolean not null default false,
    user_id uuid, why text, source text, until timestamptz, -- the account, and its last right
    loss text, lost_at timestamptz,                         -- see loss_of()
    is_sure boolean not null default false,                 -- a record or the author confirms the loss
    is_held boolean not null default false,                 -- the loss waits for the author's word
    is_leaving boolean not null default false,              -- from the intent to ban until the person is told
    ban_until timestamptz,                                  -- the end of the bot's ban, by which the bot knows its own

    due_at timestamptz,     -- null: nothing to do; during a call, the end of the claim
    claimed_at timestamptz, -- of the call that is under way
    tries integer not null default 0, -- calls in a row that failed
    primary key (channel_id, telegram_id)
);
create index channel_members_due on channel_members (due_at) where due_at is not null;
create index channel_members_lost on channel_members (channel_id) where is_managed and loss is not null;
create index on channel_members (user_id);
create index on channel_members (telegram_id);

-- Telegram has answered 429: the bot makes no call about members until then.
create table member_pauses (bot text primary key, until timestamptz not null);

-- The product that sells the channel; one with nothing else comes first. Null: the channel is not on sale.
create function product_of_channel(channel uuid) returns uuid language sql stable as $$
    select product_id from billing.v_item_offers where item_id = channel and state = 'on_sale'
    order by can_be_paid desc, is_alone desc, created_at desc limit 1
$$;

-- Why the member has no right. `is_sure`: a record says so, and not just the absence of a row.
create function loss_of(m channel_members, out loss text, out is_sure boolean) language plpgsql stable as $$
declare
    account uuid := coalesce((select joined_to from accounts.v_joined_accounts where user_id = m.user_id), m.user_id);
begin
    loss := case
        when m.why is null then 'never_had'
        when exists (select from accounts.v_ended_accounts where user_id = account and joined_to is null) then 'erased'
        when exists (select from accounts.v_students where user_id = account and telegram_id is distinct from m.telegram_id)
            then 'unlinked'
        when m.until <= now() then 'ended'
        when m.why = 'product' then (select case when is_given then 'revoked' else 'refunded' end
            from billing.v_goods_sales where order_id = m.source::uuid and item_id = m.channel_id and state = 'refunded')
        when m.why = 'show' then (select 'show_' || state from tickets.v_shows
            where show_id = m.source::uuid and state in ('over', 'cancelled')) end;
    is_sure := loss is not null;
    if loss is null and m.why = 'course' then
        loss := case when exists (
            select from catalog.v_access_ends where course_id = m.source::bigint and access_until <= now()
            union all select from accounts.v_student_ends
            where user_id = account and course_id = m.source::bigint and access_until <= now()) then 'ended'
            when (select with_course from telegram.channels where channel_id = m.channel_id) then 'course_closed' end;
    elsif loss is null and m.why = 'show' then
        loss := (select 'ticket_gone' from telegram.channel_shows where channel_id = m.channel_id and show_id = m.source::uuid);
    end if;
    loss := coalesce(loss, 'revoked');
end $$;

-- A loss without a record must last, so that a view which is empty for a moment takes nobody out.
create function must_leave(m channel_members) returns boolean language sql stable as $$
    select m.status = 'inside' and m.is_managed and m.loss is not null
        and (m.is_sure or (not m.is_held and m.lost_at < now() - interval '20 seconds'))
$$;

-- The rights of an account that was joined to another count for that other one, before their slices have moved them.
create function copy_channel_holders(c channels) returns void language plpgsql as $$
begin
    with fresh as materialized (
        select distinct on (1) coalesce(j.joined_to, r.user_id) as user_id, r.why, r.source, r.until
        from telegram.channel_rights() r left join accounts.v_joined_accounts j using (user_id)
        where r.channel_id = c.channel_id and (r.why <> 'staff' or c.username is null)
        order by 1, r.why <> 'staff', r.until desc, r.why, r.source),
    gone as (delete from telegram.channel_holders h
        where h.channel_id = c.channel_id and not exists (select from fresh f where f.user_id = h.user_id))
    insert into telegram.channel_holders
    select c.channel_id, * from (select * from fresh
        except select user_id, why, source, until from telegram.channel_holders where channel_id = c.channel_id) changed
    on conflict (user_id, channel_id) do update set why = excluded.why, source = excluded.source, until = excluded.until;
end $$;

-- Notes who has gained or lost the channel, and holds back losses that look like a mistake.
create function judge_members(c channels) returns void language plpgsql as $$
declare
    unsure integer;
    managed integer;
begin
    update telegram.channel_members m set has_right = true, user_id = h.user_id, why = h.why, source = h.source,
        until = h.until, loss = null, lost_at = null, is_sure = false, is_held = false
    from telegram.channel_holders h join accounts.v_students s using (user_id)
    where h.channel_id = c.channel_id and m.channel_id = c.channel_id and m.telegram_id = s.telegram_id
        and (m.has_right, m.user_id, m.why, m.source, m.until) is distinct from (true, h.user_id, h.why, h.source, h.until);

    -- Staff who unlink Telegram stay until they link another account.
    update telegram.channel_members m set has_right = false, lost_at = now(),
        (loss, is_sure) = (select * from telegram.loss_of(m))
    where m.channel_id = c.channel_id and m.loss is null and (m.has_right or m.is_managed)
        and not exists (select from telegram.channel_holders h join accounts.v_students s using (user_id)
            where h.channel_id = c.channel_id and s.telegram_id = m.telegram_id)
        and not exists (select from telegram.channel_holders h join accounts.v_students s using (user_id)
            where h.channel_id = c.channel_id and h.user_id = m.user_id and h.why = 'staff' and s.telegram_id is null);

    select count(*) filter (where loss is not null and not is_sure), count(*) into unsure, managed
    from telegram.channel_members where channel_id = c.channel_id and status = 'inside' and is_managed;
    if unsure >= least(100, greatest(10, managed / 2)) or (unsure > 0
        and not exists (select from catalog.v_course_heads where course_id = c.course_id and state = 'connected')) then
        update telegram.channel_members set is_held = true
        where channel_id = c.channel_id and status = 'inside' and is_managed and loss is not null and not is_sure and not is_held;
    end if;
end $$;

-- Makes due the members for whom there is a call. A bot can't list a channel's members, so each sweep also asks for a
-- few: people who have the channel and were never seen, and members whose last check is a day old.
create function plan_member_calls(c channels) returns void language plpgsql as $$
begin
    update telegram.channel_members m set due_at = now()
    where m.channel_id = c.channel_id and m.due_at is null and ((m.asked_at is not null and m.has_right)
        or (c.can_restrict and c.username is null and telegram.must_leave(m)));
    if c.username is not null or not (c.can_invite or c.can_restrict) then
        return;
    end if;
    insert into telegram.channel_members (channel_id, telegram_id, user_id, doubted_at, due_at)
    select c.channel_id, s.telegram_id, s.user_id, now(), now()
    from telegram.channel_holders h join accounts.v_students s using (user_id)
    where h.channel_id = c.channel_id and s.telegram_id is not null
        and not exists (select from telegram.channel_members m where m.channel_id = c.channel_id and m.telegram_id = s.telegram_id)
    limit 5 on conflict do nothing;
    update telegram.channel_members set doubted_at = now(), due_at = now()
    where channel_id = c.channel_id and due_at is null and telegram_id in (select telegram_id from telegram.channel_members
        where channel_id = c.channel_id and due_at is null and status in ('inside', 'manager', 'banned')
            and coalesce(checked_at, seen_at) < now() - interval '1 day' order by checked_at nulls first limit 5);
end $$;

-- Sweeps the channels that are due, for about a second. True: more may be due.
create function sweep_channels() returns boolean language plpgsql set jit = off as $$
declare
    c telegram.channels;
    began timestamptz;
begin
    insert into telegram.channel_doors (channel_id) select channel_id from telegram.channels n
    where course_id is not null and not exists (select from telegram.channel_doors where channel_id = n.channel_id)
    on conflict do nothing;
    loop
        select n.* into c from telegram.channel_doors d join telegram.channels n using (channel_id)
        where d.sweep_due_at <= now() order by d.sweep_due_at limit 1 for no key update of d skip locked;
        if not found then
            return false;
        end if;
        began := clock_timestamp();
        perform telegram.copy_channel_holders(c);
        if c.course_id is not null then -- a channel without a course takes nobody out
            perform telegram.judge_members(c);
            perform telegram.plan_member_calls(c);
        end if;
        -- A large channel rests longer. A link that is older than the bot's post is dead.
        update telegram.channel_doors set sweep_due_at = clock_timestamp()
                + least(interval '15 seconds', greatest(interval '4 seconds', 20 * (clock_timestamp() - began))),
            link_due_at = case when link_checked_at < c.admin_since and link_due_at > now() + interval '15 seconds'
                then now() else link_due_at end
        where channel_id = c.channel_id;
        if clock_timestamp() > now() + interval '1 second' then
            return true;
        end if;
    end loop;
end $$;

-- Forgets the people whose accounts have ended, and rows that say nothing any more. A member whom the bot let in keeps
-- its Telegram id until it is taken out.
create function forget_members() returns void language plpgsql as $$
begin
    -- A sweep changes the same rows in another order. It holds its channel's door, so the two take turns.
    perform from telegram.channel_doors order by channel_id for no key update;
    update telegram.channel_members m set user_id = j.joined_to from accounts.v_joined_accounts j where j.user_id = m.user_id;
    delete from telegram.channel_holders h using accounts.v_ended_accounts e where e.user_id = h.user_id;
    update telegram.channel_members set name = '', username = '', language_code = '', user_id = null, has_right = false,
        why = null, source = null, until = null, loss = 'erased', lost_at = now(), is_sure = true, is_held = false
    where (channel_id, telegram_id) in (
        select channel_id, telegram_id from telegram.channel_members join accounts.v_ended_accounts using (user_id)
        union select channel_id, telegram_id from telegram.channel_members join accounts.v_left_chats using (telegram_id)
        where seen_at <= left_at and user_id is null and loss is distinct from 'erased');
    delete from telegram.channel_members
    where not is_managed and not is_leaving and status <> 'ejected'
        and (loss = 'erased' or (status in ('unknown', 'left', 'banned') and seen_at < now() - interval '90 days'));
end $$;

create view member_faults as
    select case when m.is_held then 'channel_removals_held' else 'channel_members_stuck' end as kind, c.course_id,
        min(coalesce(m.lost_at, m.asked_at)) as since, count(*) as n, c.title
    from channel_members m join channels c using (channel_id)
    where c.course_id is not null and c.username is null
        and ((m.is_managed and m.loss is not null and m.status = 'inside' and (m.is_held or m.lost_at < now() - interval '10 minutes'))
            or (m.due_at is not null and m.tries >= 5 and (m.asked_at is not null or m.status = 'ejected')))
    group by 1, c.channel_id;

create view member_personal_data as
    select m.user_id, jsonb_build_object('telegram_channel', c.title, 'name', m.name, 'username', m.username,
        'status', m.status, 'seen_at', m.seen_at, 'asked_to_join_at', m.asked_at) as data, null::bigint[] as courses
    from channel_members m join channels c using (channel_id) where m.user_id is not null;
