-- Views and functions over the tables of migrations/telegram/0005_channels.sql.

-- Functions here read views of other schemas, which may be migrated later.
set local check_function_bodies = off;

create or replace view v_channels as
    select channel_id, bot, chat_id, kind, title, username, can_post, course_id from channels where course_id is not null;

-- The new author of a course could post in its channels and sell them, although they belong to somebody else.
create or replace view v_transfer_obstacles as select course_id, 'channels' as reason from v_channels;

-- Users with course access now, a row for each reason. Leaving the course on Stepik takes away neither videos nor the
-- channel. A student loses the course once staff have locked a lesson manually and no other lesson is unlocked.
create or replace function users_with_course_access(course bigint) returns table (user_id uuid, until timestamptz)
language sql stable as $$
    select h.user_id, h.until
    from (select user_id, until, has_access from accounts.v_course_students where course_id = course
        union select user_id, until, has_access from accounts.v_user_enrollments
            where course_id = course and left_at is not null) h
    where h.has_access
        and not exists (select from access.v_lesson_decision d
            where d.user_id = h.user_id and d.course_id = course and d.reason = 'locked_manually'
                and not exists (select from access.v_lesson_decision o where o.user_id = d.user_id and o.course_id = course and o.open))
$$;

-- Attendees keep the channel for a day after the show, because it may overrun, and they want the recording and the last
-- answers.
create or replace function show_channel_expiry(ends_at timestamptz) returns timestamptz language sql stable
return ends_at + interval '24 hours';

-- The shows that give a channel now.
create or replace function shows_granting_channels()
returns table (channel_id uuid, show_id uuid, course_id bigint, until timestamptz, is_free_for_students boolean)
language sql stable as $$
    select g.channel_id, g.show_id, s.course_id, telegram.show_channel_expiry(s.ends_at),
        s.audience = 'course' and (not s.is_online or s.capacity is null)
    from telegram.channel_shows g join telegram.v_shows s using (show_id)
    where s.state = 'announced' and telegram.show_channel_expiry(s.ends_at) > now()
$$;

-- Users with channel access now, a row for each reason. PostgreSQL plans the function as a part of the query, so a
-- condition on channel_id or user_id makes it cheap. The bot's rights and a public name change nothing here.
--   access_reason: product, course, show or staff; source: the id of the order, the course or the show
--   until: when the reason ends by itself; null: never
create or replace function channel_rights() returns table (channel_id uuid, user_id uuid, access_reason text, source text, until timestamptz)
language sql stable as $$
    select c.channel_id, b.user_id, 'product'::text, b.order_id::text, b.until
    from telegram.channels c join accounts.v_bought_goods b on b.item_id = c.channel_id and b.course_id = c.course_id
    where b.since <= now() and coalesce(b.until > now(), true) and b.returned < b.quantity
    union all select c.channel_id, h.user_id, 'course', c.course_id::text, h.until
    from telegram.channels c cross join telegram.users_with_course_access(c.course_id) h where c.is_included_with_course
    union all select g.channel_id, a.user_id, 'show', g.show_id::text, g.until
    from telegram.shows_granting_channels() g join telegram.v_attendees a using (show_id) where a.why in ('ticket', 'season')
    union all select g.channel_id, e.user_id, 'show', g.show_id::text, g.until
    from telegram.shows_granting_channels() g cross join lateral (
        select distinct user_id from accounts.v_course_students where course_id = g.course_id and has_access) e
    where g.is_free_for_students
    union all select c.channel_id, r.user_id, 'staff', c.course_id::text, null
    from telegram.channels c join accounts.v_staff_permissions r on r.course_id = c.course_id or r.course_id is null
    where c.course_id is not null and r.can_edit @> '{member}'
$$;

-- The courses in which the owner of a Telegram id has the `sales` permission. `served`: those of a bot; empty: all.
create or replace function courses_sold_by(person bigint, served bigint[]) returns bigint[] language sql stable as $$
    select array(select h.course_id from accounts.v_students s, catalog.v_course_titles h
        where s.telegram_id = person and (served = '{}' or h.course_id = any (served))
            and exists (select from accounts.v_staff_permissions sp
                where sp.user_id = s.user_id and (sp.course_id is null or sp.course_id = h.course_id) and sp.can_edit @> '{sales}'))
$$;

create or replace function is_below_channel_limit(course bigint) returns boolean language sql stable as $$
    select count(*) < 50 from telegram.channels where course_id = course
$$;

-- `permissions` holds 'post', 'invite' and 'restrict'; null: the bot is no administrator.
create or replace function set_channel_rights(channel uuid, permissions text[], is_held boolean) returns void language sql as $$
    update telegram.channels set checked_at = now(), unapproved_admin_rights = case when is_held then permissions end,
        admin_since = case when permissions is not null then coalesce(admin_since, now()) end,
        can_post = not is_held and coalesce('post' = any (permissions), false),
        can_invite = not is_held and coalesce('invite' = any (permissions), false),
        can_restrict = not is_held and coalesce('restrict' = any (permissions), false)
    where channel_id = channel;
    delete from telegram.channels where channel_id = channel and permissions is null and course_id is null;
$$;

-- Stores the status that `person` gave the bot in a chat. `bots` are the names of all bots in the settings. Returns
-- the message for that person: connected, choose, back, other_bot, or null for nothing.
create or replace function record_bot_membership(of_bot text, chat bigint, is_channel boolean, new_title text, new_username text,
    permissions text[], person bigint, served bigint[], bots text[]) returns text language plpgsql as $$
declare
    c telegram.channels;
    sold bigint[] := telegram.courses_sold_by(person, served);
    is_return boolean;
    is_held boolean;
begin
    perform pg_advisory_xact_lock(hashtextextended('telegram.channels', chat));
    select * into c from telegram.channels where chat_id = chat for no key update;
    if not found then
        if permissions is null then
            return null;
        end if;
        insert into telegram.channels (bot, chat_id, kind, title)
        values (of_bot, chat, case when is_channel then 'channel' else 'group' end, new_title) returning * into c;
    elsif c.bot <> of_bot then
        if permissions is null or c.admin_since is not null and c.bot = any (bots) then
            return case when permissions is not null and sold <> '{}' then 'other_bot' end;
        end if;
        update telegram.channels set bot = of_bot, admin_since = null where channel_id = c.channel_id returning * into c;
    end if;

    -- The chat may have changed hands while the bot was out, so only the course's staff bring the channel back.
    is_return := permissions is not null and (c.admin_since is null or c.unapproved_admin_rights is not null);
    is_held := is_return and c.course_id is not null and c.course_id <> all (sold);
    update telegram.channels set title = new_title, username = nullif(new_username, ''),
        added_by = case when is_return or course_id is null and sold <> '{}' then person else added_by end
    where channel_id = c.channel_id;
    perform telegram.set_channel_rights(c.channel_id, permissions, is_held);

    if permissions is null or not is_return and (c.course_id is not null or c.added_by = person) then
        return null;
    elsif c.course_id = any (sold) then
        return 'back';
    elsif c.course_id is null and cardinality(sold) = 1 and telegram.is_below_channel_limit(sold[1]) then
        update telegram.channels set course_id = sold[1] where channel_id = c.channel_id;
        return 'connected';
    end if;
    delete from telegram.channels where channel_id in (select channel_id from telegram.channels
        where added_by = person and course_id is null order by checked_at desc offset 20);
    if sold <> '{}' then
        return 'choose';
    end if;
    -- Anybody can add the bot to a chat. At most 1,000 such chats of non-staff are kept, so they cannot displace the
    -- staff's.
    delete from telegram.channels where channel_id in (select channel_id from telegram.channels o
        where course_id is null and not exists (select from accounts.v_students s where s.telegram_id = o.added_by
            and s.user_id in (select user_id from accounts.v_staff_permissions))
        order by checked_at desc offset 1000);
    return null;
end $$;

-- A group has become a supergroup with a new id. Telegram may report the bot in the supergroup first: that row has the
-- newer rights, and is replaced by the row that the buyers have.
create or replace function move_channel(old_chat bigint, new_chat bigint) returns void language plpgsql as $$
declare
    moved uuid;
    newer telegram.channels;
begin
    perform pg_advisory_xact_lock(hashtextextended('telegram.channels', new_chat));
    select channel_id into moved from telegram.channels where chat_id = old_chat for update;
    if not found then
        return;
    end if;
    delete from telegram.channels where chat_id = new_chat returning * into newer;
    update telegram.channels set chat_id = new_chat, admin_since = case when admin_since is not null then now() end
    where channel_id = moved;
    if newer.admin_since is not null then
        perform telegram.set_channel_rights(moved, array_remove(array[case when newer.can_post then 'post' end,
                case when newer.can_invite then 'invite' end, case when newer.can_restrict then 'restrict' end], null),
            (select unapproved_admin_rights is not null from telegram.channels where channel_id = moved));
    end if;
end $$;

-- The people whose purchase of the channel has not ended, and those who have it with a ticket or a season pass.
create or replace function channel_buyers(c channels) returns bigint
language plpgsql stable security definer set search_path = telegram, pg_temp set plan_cache_mode = force_generic_plan as $$
begin
    return (select count(*) from (
        select user_id from accounts.v_bought_goods
        where item_id = c.channel_id and course_id = c.course_id and coalesce(until > now(), true)
        union select a.user_id from shows_granting_channels() g join telegram.v_attendees a using (show_id)
        where g.channel_id = c.channel_id and a.why in ('ticket', 'season')) buyers);
end $$;

-- Whether anybody depends on the bot to get in: a buyer, a product's next buyer, a student, or a coming show's guest.
create or replace function is_channel_in_use(c channels) returns boolean
language plpgsql stable security definer set search_path = telegram, pg_temp set plan_cache_mode = force_generic_plan as $$
begin
    return (select c.is_included_with_course or channel_buyers(c) > 0
        or exists (select from catalog.v_item_offers where item_id = c.channel_id and state = 'on_sale')
        or exists (select from channel_shows g join telegram.v_shows s using (show_id)
            where g.channel_id = c.channel_id and s.state = 'announced' and s.ends_at > now()));
end $$;

create or replace view v_goods as
    select channel_id as item_id, course_id, 'Telegram: ' || title as title, '/channels' as path
    from channels where course_id is not null and username is null;

create or replace view v_goods_actions as select item_id, 'Join channel' as action_label from v_goods;

create or replace view v_goods_displays as
    select item_id, null::text as image_path, '/channels?item=' || item_id as confirmation_path from v_goods;

-- These IDs are taken even before billing is enabled.
create or replace view v_item_ids as select channel_id as item_id, null::text as owner from channels;

create or replace view v_goods_terms as
    select channel_id as item_id, null::boolean as is_once,
        not (course_id is not null and username is null and can_invite and can_restrict) as is_paused,
        'Access to a private Telegram channel or group for one Telegram account. You can join right after payment.' as description,
        'A refund ends access to the Telegram channel.' as on_refund
    from channels;

-- A page must not promise a channel to somebody whom the bot cannot admit.
create or replace function is_show_channel_unavailable(show uuid) returns boolean
language sql stable security definer set search_path = telegram, pg_temp as $$
    select exists (select from telegram.v_shows
        where show_id = show and (state = 'cancelled' or show_channel_expiry(ends_at) <= now()))
$$;

create or replace view v_show_channels as
    select g.show_id, c.title from channel_shows g join channels c using (channel_id)
    where (c.can_invite or c.username is not null) and not is_show_channel_unavailable(g.show_id);

create or replace view channel_problems as
    select 'channel_rights' as kind, course_id, null::timestamptz as since, 1::bigint as n, channel_buyers(c) as people,
        title as detail
    from channels c
    where case when course_id is not null and not (can_invite and can_restrict) then is_channel_in_use(c) end;

create or replace function account_of_member(person bigint) returns uuid
language sql stable security definer set search_path = telegram, pg_temp as $$
    select user_id from accounts.v_students where telegram_id = person
$$;
