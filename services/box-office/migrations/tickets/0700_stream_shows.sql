-- Why: stage streams a show, and has to know who may watch it, and its recording for how long (decision 96).

set local check_function_bodies = off;

alter table shows
    add is_live boolean not null default false, -- streamed here; a show that is not online then has a hall, too
    add recording_days integer not null default 7 check (recording_days between 0 and 3650); -- 0: no recording

alter table kinds
    -- Only a show with a hall and a stream has kinds for one of them; elsewhere `both` is all that the show has.
    add admits_to text not null default 'both' check (admits_to in ('door', 'stream', 'both')),
    add recording_days integer check (recording_days between 0 and 3650); -- null: as the show says

create or replace view v_shows as
    select show_id, number, course_id, title, about, starts_at, ends_at, time_zone, is_online, place, places, audience,
        state, sequence, changed_at, '/events/' || show_id as path,
        '/events/' || show_id || '/posters/' || poster_id as poster_path, is_live
    from shows where state <> 'draft';

-- ---- Selling: a kind for the stream alone takes no place in the hall, and Stars may buy it. ----

create or replace view show_sizes as
    select s.show_id, k.places_of_kinds, k.costs_money,
        not s.is_online or coalesce(s.places, k.places_of_kinds) is not null as needs_pass
    from shows s cross join lateral (
        select case when every(places is not null) filter (where admits_to <> 'stream')
                then (sum(places) filter (where admits_to <> 'stream'))::integer end as places_of_kinds,
            coalesce(bool_or(amount > 0), false) as costs_money
        from kinds where show_id = s.show_id and is_on and not is_pass) k;

create or replace view sold_kinds as
    select k.kind_id, k.show_id, s.course_id, s.title as page_title, s.title || ': ' || k.title as title, s.about,
        k.currency, k.amount, k.places, case when k.admits_to <> 'stream' then s.places end as places_of_show,
        s.starts_at, s.ends_at, s.is_online or k.admits_to = 'stream' as is_online,
        k.is_on and s.state = 'announced' and (not k.is_pass or exists (select from show_sizes z
            where z.show_id = s.show_id and z.needs_pass and (z.costs_money or s.audience = 'course'))) as is_on_sale,
        k.is_pass, s.state = 'cancelled' as is_cancelled
    from kinds k join shows s using (show_id) where s.state <> 'draft';

create or replace view v_stocks as
    select kind_id as item_id, kind_id as stock_id, places as most from sold_kinds where places is not null
    union all select kind_id, show_id, places_of_show from sold_kinds where places_of_show is not null
    union all select k.kind_id, pass.kind_id, z.places_of_kinds
    from kinds pass join kinds k using (show_id) join shows s using (show_id) join show_sizes z using (show_id)
    where pass.is_pass and k.is_on and k.admits_to <> 'stream' and s.state <> 'draft' and s.places is null
        and z.places_of_kinds is not null;

-- ---- Who may watch ----

-- Season holders need a pass for a hall, but not for the stream beside it.
create view shows_without_pass as
    select s.show_id from shows s join show_sizes z using (show_id) where not z.needs_pass or s.is_live and not s.is_online;

create or replace view v_admitted as
    select t.show_id, t.holder_id as user_id, 'ticket' as why
    from tickets t join shows s using (show_id) where t.state = 'valid' and t.holder_id is not null and s.state = 'announced'
    union all select s.show_id, a.user_id, a.why
    from shows s cross join admitted_by_course(s.course_id, s.audience) a
    where s.state = 'announced' and (a.why = 'staff' or not s.is_online or s.places is null)
    union all select s.show_id, h.user_id, 'season'
    from shows s join shows_without_pass using (show_id) cross join season_holders(s) h where s.state = 'announced';

-- These two and students_of_course() have no `security definer`, so that PostgreSQL plans them as a part of a look-up
-- by user_id. A reader of v_stream_rights therefore needs their views among its `reads`.
create function staff_of_course(course bigint) returns table (user_id uuid) language sql stable as $$
    select user_id from accounts.v_roles where course_id = course and role = 'author'
    union select user_id from accounts.v_team_members where course_id = course
$$;
create function buyers_of_item(item uuid) returns table (user_id uuid, since timestamptz, until timestamptz)
language sql stable as $$
    select user_id, since, until from billing.v_bought_goods where item_id = item
$$;

-- In plpgsql, which keeps its plan: stage asks every second.
create function seasons_of_stream(s shows) returns table (kind_id uuid)
language plpgsql stable rows 1 security definer set search_path = tickets, pg_temp as $$
begin
    return query select k.kind_id from seasons_for(s) k
        where exists (select from shows_without_pass w where w.show_id = s.show_id);
end $$;

-- A row for each ticket, and for each other reason of v_admitted. `why` is ticket, course, season or staff.
-- `recording_days` count from the end of the stream. No row ends with the announced end: a stream may run over.
create view v_stream_rights as
    select t.show_id, t.holder_id as user_id, 'ticket' as why, coalesce(k.recording_days, s.recording_days) as recording_days
    from tickets t join kinds k using (kind_id) join shows s on s.show_id = t.show_id
    where t.state = 'valid' and t.holder_id is not null and s.state = 'announced' and s.is_live and k.admits_to <> 'door'
    union all select s.show_id, a.user_id, 'staff', s.recording_days
    from shows s cross join staff_of_course(s.course_id) a where s.state = 'announced' and s.is_live
    union all select s.show_id, a.user_id, 'course', s.recording_days
    from shows s cross join students_of_course(s.course_id) a
    where s.state = 'announced' and s.is_live and s.audience = 'course' and (not s.is_online or s.places is null)
    union all select s.show_id, b.user_id, 'season', s.recording_days
    from shows s cross join seasons_of_stream(s) k cross join buyers_of_item(k.kind_id) b
    where s.state = 'announced' and s.is_live and b.since < s.ends_at and b.until > s.starts_at;

-- Whether somebody whose right has `days` of recording has anything left to watch.
create function is_left_to_watch(s shows, days integer) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select s.ends_at > now() or exists (select from stage.v_streams t where t.show_id = s.show_id and t.began_at is not null
        and (t.ended_at is null or t.ended_at + days * interval '24 hours' > now()))
$$;

-- ---- Who has watched ----

-- Watching uses up one ticket. The holder of several can still hand the others over.
create function watched_at(t tickets) returns timestamptz
language sql stable security definer set search_path = tickets, pg_temp as $$
    select w.since from stage.v_watchers w
    where w.show_id = t.show_id and w.user_id = t.holder_id and t.ticket_id = (
        select o.ticket_id from tickets o join kinds k using (kind_id)
        where o.holder_id = t.holder_id and o.show_id = t.show_id and o.state = 'valid' and k.admits_to <> 'door'
        order by o.held_since, o.number limit 1)
$$;

create or replace view ticket_facts as
    select t.ticket_id, t.number, t.show_id, s.number as show_number, s.title as show_title, s.course_id, s.starts_at,
        s.ends_at, t.kind_id, k.number as kind_number, k.title as kind_title, t.order_id, t.nth, t.buyer_id, t.holder_id,
        t.holder_name, t.issue, t.state, t.created_at, c.scanned_at, s.state = 'cancelled' as is_cancelled,
        t.offer_hash is not null and m.may_hand_over as is_offered, t.request, m.may_hand_over,
        u.is_unused and t.request = '' and (s.starts_at > now() or s.state = 'cancelled') as may_give_back,
        not s.is_online and k.admits_to <> 'stream' as has_door, v.recording_days, c.watched_at,
        v.recording_days is not null and t.state = 'valid' and s.state = 'announced'
            and is_left_to_watch(s, v.recording_days) as may_watch
    from tickets t
    join shows s using (show_id)
    join kinds k using (kind_id)
    cross join lateral (select case when s.is_live and k.admits_to <> 'door'
        then coalesce(k.recording_days, s.recording_days) end as recording_days) v -- null: no stream
    cross join lateral (select min(scanned_at) as scanned_at, case when s.is_live then watched_at(t) end as watched_at
        from scans where ticket_id = t.ticket_id and is_let_in) c
    cross join lateral (select t.state = 'valid' and c.scanned_at is null and c.watched_at is null as is_unused) u
    cross join lateral (select u.is_unused and not k.is_pass and s.state = 'announced' and s.ends_at > now()
        as may_hand_over) m;

create or replace view ticket_requests as
    select f.ticket_id, f.number, f.show_id, f.show_number, f.show_title, f.course_id, f.starts_at, f.ends_at, f.kind_id,
        f.kind_number, f.kind_title, f.order_id, f.nth, f.buyer_id, f.holder_id, f.holder_name, f.issue, f.state,
        f.created_at, f.scanned_at, f.is_cancelled, f.is_offered, f.request, f.may_hand_over, f.may_give_back, t.asked_at,
        f.has_door, f.recording_days, f.watched_at, f.may_watch
    from tickets t join ticket_facts f using (ticket_id)
    where t.request = 'asked' and t.state = 'valid' and f.scanned_at is null and f.watched_at is null;

create or replace view v_used_goods as
    select distinct t.order_id, t.kind_id as item_id from tickets t join shows s using (show_id)
    where t.state = 'valid' and (t.holder_id is distinct from t.buyer_id or s.starts_at <= now() and s.state <> 'cancelled'
        or exists (select from scans c where c.ticket_id = t.ticket_id and c.is_let_in)
        or s.is_live and watched_at(t) is not null);

-- `came_at`: when a door first let the ticket in, or its holder began to watch.
create or replace view attendances as
    select t.ticket_id, t.number, t.show_id, t.holder_id, t.holder_name, k.title as kind, k.amount = 0 as is_free,
        least((select min(scanned_at) from scans where ticket_id = t.ticket_id and is_let_in),
            case when s.is_live then watched_at(t) end) as came_at
    from tickets t join kinds k using (kind_id) join shows s on s.show_id = t.show_id where t.state = 'valid';
