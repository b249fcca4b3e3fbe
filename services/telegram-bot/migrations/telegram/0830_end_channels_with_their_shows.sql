-- Why: a ticket for one evening gave the show's channel for good, because no show ever gets the state 'over'.
-- Code before this migration still works: the functions keep their shapes.

set local check_function_bodies = off;

-- A day more: a show may overrun, and its guests want the recording and the last answers.
create function end_of_show_channel(ends_at timestamptz) returns timestamptz language sql stable
return ends_at + interval '24 hours';

-- The shows that give a channel now.
create function given_shows()
returns table (channel_id uuid, show_id uuid, course_id bigint, until timestamptz, is_free_for_students boolean)
language sql stable as $$
    select g.channel_id, g.show_id, s.course_id, telegram.end_of_show_channel(s.ends_at),
        s.audience = 'course' and (not s.is_online or s.places is null)
    from telegram.channel_shows g join tickets.v_shows s using (show_id)
    where s.state = 'announced' and telegram.end_of_show_channel(s.ends_at) > now()
$$;

create or replace function channel_rights() returns table (channel_id uuid, user_id uuid, why text, source text, until timestamptz)
language sql stable as $$
    select c.channel_id, b.user_id, 'product'::text, b.order_id::text, b.until
    from telegram.channels c join billing.v_bought_goods b on b.item_id = c.channel_id and b.course_id = c.course_id
    where b.since <= now() and coalesce(b.until > now(), true) and b.returned < b.quantity
    union all select c.channel_id, h.user_id, 'course', c.course_id::text, h.until
    from telegram.channels c cross join telegram.holders_of_course(c.course_id) h where c.with_course
    union all select g.channel_id, a.user_id, 'show', g.show_id::text, g.until
    from telegram.given_shows() g join tickets.v_admitted a using (show_id) where a.why in ('ticket', 'season')
    union all select g.channel_id, e.user_id, 'show', g.show_id::text, g.until
    from telegram.given_shows() g cross join telegram.ever_enrolled(g.course_id) e where g.is_free_for_students
    union all select c.channel_id, r.user_id, 'staff', c.course_id::text, null
    from telegram.channels c join accounts.v_roles r on r.course_id = c.course_id or r.role = 'admin'
    where c.course_id is not null and r.role in ('author', 'admin')
    union all select c.channel_id, m.user_id, 'staff', c.course_id::text, null
    from telegram.channels c join accounts.v_team_members m using (course_id)
$$;

create or replace function loss_of(m channel_members, out loss text, out is_sure boolean) language plpgsql stable as $$
declare
    account uuid := coalesce((select joined_to from accounts.v_joined_accounts where user_id = m.user_id), m.user_id);
begin
    loss := case
        when m.why is null then 'never_had'
        when exists (select from accounts.v_ended_accounts where user_id = account and joined_to is null) then 'erased'
        when exists (select from accounts.v_students where user_id = account and telegram_id is distinct from m.telegram_id)
            then 'unlinked'
        when m.why = 'show' and exists (select from tickets.v_shows
            where show_id::text = m.source and telegram.end_of_show_channel(ends_at) <= now()) then 'show_over'
        when m.until <= now() then 'ended'
        when m.why = 'product' then (select case when is_given then 'revoked' else 'refunded' end
            from billing.v_goods_sales where order_id = m.source::uuid and item_id = m.channel_id and state = 'refunded')
        when m.why = 'show' then (select 'show_cancelled' from tickets.v_shows
            where show_id = m.source::uuid and state = 'cancelled') end;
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
