-- Views and functions over the tables of migrations/tickets/0001_shows.sql.

-- A delay of 12 hours or more counts as a postponement: check-ins and watching before `postponed_at` no longer count.
create or replace function record_show_postponed() returns trigger language plpgsql as $$
begin
    new.postponed_at := least(now(), new.starts_at);
    return new;
end $$;
create or replace trigger record_postponed before update of starts_at on shows for each row
    when (new.starts_at >= old.starts_at + interval '12 hours') execute function record_show_postponed();

-- `places_of_kinds`: the total capacity, if each ticket type on sale has a limit. `needs_pass`: a season pass or a
-- course alone does not let anybody in, because the show has an entrance or limited seats.
-- A ticket type for the stream only takes no seat in the venue, and Stars may buy it.
create or replace view show_sizes as
    select s.show_id, k.places_of_kinds, k.costs_money,
        not s.is_online or coalesce(s.capacity, k.places_of_kinds) is not null as needs_pass
    from shows s cross join lateral (
        select case when every(capacity is not null) filter (where admits_to <> 'stream')
                then (sum(capacity) filter (where admits_to <> 'stream'))::integer end as places_of_kinds,
            coalesce(bool_or(amount > 0), false) as costs_money
        from ticket_types where show_id = s.show_id and is_enabled and not is_pass) k;

-- Whether the show's stream has ended, and the ticket type gives neither a seat nor a recording. Reopening the stream
-- undoes this.
create or replace function is_ticket_type_expired(s shows, k ticket_types) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select (s.is_online or k.admits_to = 'stream') and exists (select from tickets.v_streams t
        where t.show_id = s.show_id and t.ended_at is not null
            and (coalesce(k.recording_days, s.recording_days) = 0 or t.started_at is null))
$$;

-- A draft has nothing here, so nobody has ordered its ticket types. A ticket type that is no longer sold stays, for
-- its orders.
create or replace view sold_ticket_types as
    select k.ticket_type_id, k.show_id, s.course_id, s.title as page_title, s.title || ': ' || k.title as title, s.description,
        k.currency, k.amount, k.capacity, case when k.admits_to <> 'stream' then s.capacity end as show_capacity,
        s.starts_at, s.ends_at, s.is_online or k.admits_to = 'stream' as is_online,
        k.is_enabled and s.state = 'announced' and (not k.is_pass or exists (select from show_sizes z
            where z.show_id = s.show_id and z.needs_pass and (z.costs_money or s.audience = 'course')))
            and not (s.is_live and is_ticket_type_expired(s, k)) as is_on_sale,
        k.is_pass, s.state = 'cancelled' as is_cancelled, s.time_zone
    from ticket_types k join shows s using (show_id) where s.state <> 'draft';

create or replace view v_goods as
    select ticket_type_id as item_id, course_id, title, '/tickets' as path from sold_ticket_types
    union all select ticket_type_id, course_id, title, '/events' from ticket_types where season is not null;

-- The IDs that no other item may take. This includes drafts, which billing does not see yet, and shows, because a
-- show's ID becomes a stock ID once its seats are limited.
create or replace view v_item_ids as
    select show_id as item_id, null::text as owner from shows union all select ticket_type_id, null from ticket_types;

create or replace view v_goods_actions as select ticket_type_id as item_id, 'My tickets' as action_label from sold_ticket_types;

create or replace view v_goods_displays as
    select k.ticket_type_id as item_id, '/events/' || show_id || '/posters/' || s.poster_id as image_path,
        '/tickets?item=' || k.ticket_type_id as confirmation_path
    from ticket_types k join shows s using (show_id) where s.state <> 'draft';

create or replace view v_goods_conditions as
    select k.ticket_type_id as item_id, jsonb_build_array(s.venue, extract(epoch from s.ends_at), k.admits_to, s.is_live,
        coalesce(k.recording_days, s.recording_days)) as conditions
    from ticket_types k join shows s using (show_id);

create or replace view v_goods_terms as
    select ticket_type_id as item_id, false as is_once, not is_on_sale as is_paused,
        'You get your ticket right away.' as description,
        'A refund cancels the tickets and releases their seats.' as on_refund
    from sold_ticket_types;

-- A show without a limit of its own is as large as its ticket types together, and passes take from those seats.
create or replace view v_stocks as
    select ticket_type_id as item_id, ticket_type_id as stock_id, capacity as max_count from sold_ticket_types where capacity is not null
    union all select ticket_type_id, show_id, show_capacity from sold_ticket_types where show_capacity is not null
    union all select k.ticket_type_id, pass.ticket_type_id, z.places_of_kinds
    from ticket_types pass join ticket_types k using (show_id) join shows s using (show_id) join show_sizes z using (show_id)
    where pass.is_pass and k.is_enabled and k.admits_to <> 'stream' and s.state <> 'draft' and s.capacity is null
        and z.places_of_kinds is not null;

-- Latecomers may buy until the show ends. Free seats attract bots, so they are limited to one per account.
create or replace view v_listings as
    select ticket_type_id as item_id, course_id, title, description, currency, amount, 'forever' as term, is_on_sale,
        ends_at as sells_until, case when not is_cancelled then starts_at end as event_starts_at, not is_online as is_in_person,
        case when amount = 0 then 1 else 10 end as max_per_order, case when amount = 0 then 1 end as max_per_person,
        '/events/' || show_id as path, page_title, is_pass as is_restricted,
        '/admin/events/' || show_id || '/edit' as staff_path, time_zone
    from sold_ticket_types
    union all -- a season pass may admit to a venue, so Stars don't buy it
    select ticket_type_id, course_id, title, description, currency, amount, season, is_enabled, null, null, true, 1, null, '/events', null,
        false, '/admin/events/season-passes', null
    from ticket_types where season is not null;

-- `show_changed` signals that a row has changed. Drafts and the link of an online show are excluded.
create or replace view v_shows as
    select show_id, number, course_id, title, description, starts_at, ends_at, time_zone, is_online, venue, capacity, audience,
        state, sequence, updated_at, '/events/' || show_id as path,
        '/events/' || show_id || '/posters/' || poster_id as poster_path, is_live,
        is_of_former_author(show_id) as is_of_former_author
    from shows where state <> 'draft';

-- DISTINCT also makes PostgreSQL look up this one course, where a plain join would read the students of all courses.
create or replace function students_of_course(course bigint) returns table (user_id uuid) language sql stable as $$
    select distinct user_id from accounts.v_course_students where course_id = course and has_access
$$;

-- This function, buyers_of_item() and students_of_course() have no `security definer`, so that PostgreSQL plans them as
-- a part of a look-up by user_id. A reader of v_stream_rights therefore needs their views among its `reads`.
create or replace function staff_of_course(course bigint) returns table (user_id uuid) language sql stable as $$
    select distinct user_id from accounts.v_staff_permissions where course_id = course
$$;

-- A ticket type's id is also the id of its product in billing.
create or replace view v_ticket_types as
    select show_id, ticket_type_id from ticket_types where is_enabled and not is_pass;

create or replace view v_show_posters as
    select show_id, s.poster_id, p.jpeg from posters p join shows s using (show_id) where s.state <> 'draft';
