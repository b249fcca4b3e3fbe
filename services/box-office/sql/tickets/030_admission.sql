-- Who sees a show, and who is admitted to it, to its stream and to its recording. A season pass admits to many shows.
-- Where a seat or a ticket is needed, its holder orders the show's free pass, as do the students of a show for the
-- course.

-- The season passes that cover this show, regardless of its date. Courses that share a shop since a transfer did not
-- share it during earlier shows.
create or replace function seasons_for(s shows) returns table (ticket_type_id uuid) language sql stable as $$
    select k.ticket_type_id from tickets.ticket_types k where k.season is not null and s.audience = 'tickets' and (k.course_id = s.course_id
        or k.season_scope = 'seller' and exists (select from billing.v_seller_courses a
            join billing.v_seller_courses b using (seller_id) where a.course_id = k.course_id and b.course_id = s.course_id)
        and not exists (select from catalog.v_course_titles t
            where t.course_id in (k.course_id, s.course_id) and t.transferred_at > s.starts_at))
$$;

-- Runs as its owner, as a view does.
create or replace function season_holders(s shows) returns table (user_id uuid)
language plpgsql stable security definer set search_path = tickets, pg_temp set plan_cache_mode = force_generic_plan as $$
#variable_conflict use_column
begin
    return query select b.user_id from seasons_for(s) k join billing.v_bought_goods b on b.item_id = k.ticket_type_id
    where b.since < s.ends_at and b.until > s.starts_at;
end $$;

-- Season pass holders need a pass for a venue, but not for the stream beside it.
create or replace view shows_without_pass as
    select s.show_id from shows s join show_sizes z using (show_id) where not z.needs_pass or s.is_live and not s.is_online;

-- Runs as its owner, as a view does.
create or replace function is_gift_order(of_order uuid) returns boolean
language plpgsql stable security definer set search_path = tickets, pg_temp as $$
begin
    return exists (select from billing.v_goods_sales where order_id = of_order and is_complimentary);
end $$;

-- Tickets that their holders have ordered, or accepted from somebody. The others are gifts of the staff, and
-- notifications about them are unsolicited.
create or replace view v_requested_tickets as
    select ticket_id, show_id, holder_id as user_id, state = 'valid' as is_valid from tickets
    where holder_id is distinct from buyer_id or not is_gift_order(order_id);

-- Whether the person has a ticket or a season pass for the show that is no gift of the staff.
create or replace function has_asked_to_attend(of_show uuid, person uuid) returns boolean language plpgsql stable as $$
begin
    return exists (select from tickets.v_requested_tickets where show_id = of_show and user_id = person and is_valid)
        or exists (select from tickets.shows s cross join tickets.seasons_for(s) k
            join billing.v_bought_goods b on b.item_id = k.ticket_type_id
            where s.show_id = of_show and b.user_id = person and b.since < s.ends_at and b.until > s.starts_at
                and not tickets.is_gift_order(b.order_id));
end $$;

-- Each person once. `has_asked`: the person has ordered, waits, or has asked to attend.
create or replace function people_to_notify(of_show uuid) returns table (user_id uuid, has_asked boolean) language sql stable as $$
    select p.user_id, bool_or(p.has_asked) or tickets.has_asked_to_attend(of_show, p.user_id) from (
        select t.holder_id as user_id, false as has_asked from tickets.tickets t where t.show_id = of_show and t.state = 'valid'
        union all select o.user_id, not o.is_complimentary from tickets.ticket_types k join billing.v_goods_sales o on o.item_id = k.ticket_type_id
            where k.show_id = of_show and o.state in ('open', 'paid')
        union all select w.user_id, true from tickets.ticket_types k join billing.v_waiting w on w.product_id = k.ticket_type_id
            where k.show_id = of_show
        union all select h.user_id, false from tickets.shows s join tickets.shows_without_pass using (show_id)
            cross join tickets.season_holders(s) h where s.show_id = of_show and s.state <> 'draft'
        union all select c.user_id, false from tickets.shows s cross join tickets.students_of_course(s.course_id) c
            where s.show_id = of_show and s.audience = 'course' and s.state <> 'draft') p
    join accounts.v_students a using (user_id) group by p.user_id
$$;

-- `sold` and `held` count units of paid and of unpaid orders; `waiting` counts people. Income is less refunds.
create or replace function show_totals(of_show uuid)
returns table (sold bigint, held bigint, waiting bigint, currencies text[], incomes bigint[]) language sql stable as $$
    select coalesce(sum(c.sold), 0)::bigint, coalesce(sum(c.held), 0)::bigint,
        (select count(distinct w.user_id) from tickets.ticket_types k join billing.v_waiting w on w.product_id = k.ticket_type_id
         where k.show_id = of_show and w.order_id is null),
        coalesce(array_agg(c.currency order by c.currency) filter (where c.income > 0), '{}'),
        coalesce(array_agg(c.income order by c.currency) filter (where c.income > 0), '{}')
    from (select o.currency, sum(o.quantity - o.returned) filter (where o.state = 'paid') as sold,
            sum(o.quantity) filter (where o.state = 'open') as held,
            (sum(o.total - o.refunded) filter (where o.paid_at is not null and not o.is_complimentary))::bigint as income
        from tickets.ticket_types k join billing.v_goods_sales o on o.item_id = k.ticket_type_id
        where k.show_id = of_show group by o.currency) c
$$;

-- `person` is the nil uuid for an anonymous visitor. Staff who may see the course see more; the daemon knows their
-- permissions.
create or replace function is_visible_to(s shows, person uuid) returns boolean language sql stable as $$
    select s.state <> 'draft' and (s.audience = 'tickets'
        or exists (select from tickets.students_of_course(s.course_id) c where c.user_id = person)
        or exists (select from tickets.tickets t where t.holder_id = person and t.show_id = s.show_id))
$$;

-- Once an online show is on air or overdue, stage reports it, and it is over when its stream is.
create or replace view shows_today as
    select case when starts_at > now() then 'show_soon' else 'show_running' end as kind, array[course_id] as courses,
        starts_at as since, '/admin/events/' || show_id as path, null::text as currency, null::bigint as amount, title,
        time_zone, not is_online as is_at_venue
    from shows s where state = 'announced' and ends_at > now() and starts_at < now() + interval '24 hours'
        and not (is_online and is_live and (starts_at <= now() or exists (
            select from tickets.v_streams t where t.show_id = s.show_id and coalesce(t.started_at, t.ended_at) is not null)))
    union all select 'show_unrefunded', guarding_courses(s.show_id, s.course_id), s.updated_at,
        '/admin/events/' || s.show_id || '/cancel', null, null,
        null, null, false
    from shows s where s.state = 'cancelled' and exists (select from tickets t join ticket_types k using (ticket_type_id)
        where t.show_id = s.show_id and t.state = 'valid' and k.amount > 0);

-- Who is admitted to a show, a row for each reason: `why` is ticket, course, season or staff. The link of an online
-- show with limited seats is for those who have taken a seat.
create or replace view v_admitted as
    select t.show_id, t.holder_id as user_id, 'ticket' as why
    from tickets t join shows s using (show_id) where t.state = 'valid' and t.holder_id is not null and s.state = 'announced'
    union all select s.show_id, a.user_id, a.why
    from shows s cross join lateral (
        select user_id, 'staff' as why from accounts.v_staff_permissions where course_id = s.course_id
        union select user_id, 'course' from accounts.v_course_students
            where course_id = s.course_id and has_access and s.audience = 'course') a
    where s.state = 'announced' and (a.why = 'staff' or not s.is_online or s.capacity is null)
    union all select s.show_id, h.user_id, 'season'
    from shows s join shows_without_pass using (show_id) cross join season_holders(s) h where s.state = 'announced';

create or replace view v_listing_guests as
    select k.ticket_type_id as item_id, g.user_id from ticket_types k join shows s using (show_id)
    cross join lateral (select user_id from season_holders(s)
        union select user_id from accounts.v_course_students
            where course_id = s.course_id and has_access and s.audience = 'course') g
    where k.is_pass and s.state = 'announced' and s.ends_at > now();

create or replace function buyers_of_item(item uuid) returns table (user_id uuid, since timestamptz, until timestamptz, order_id uuid)
language sql stable as $$
    select user_id, since, until, order_id from billing.v_bought_goods where item_id = item
$$;

-- In plpgsql, which keeps its plan: stage asks every second.
create or replace function seasons_of_stream(s shows) returns table (ticket_type_id uuid)
language plpgsql stable rows 1 security definer set search_path = tickets, pg_temp
set plan_cache_mode = force_generic_plan as $$
begin
    return query select k.ticket_type_id from seasons_for(s) k
        where exists (select from shows_without_pass w where w.show_id = s.show_id);
end $$;

-- A row for each ticket, and for each other reason of v_admitted. `why` is ticket, course, season or staff.
-- `recording_days` count from the end of the stream. No row ends with the announced end: a stream may run over.
create or replace view v_stream_rights as
    select t.show_id, t.holder_id as user_id, 'ticket' as why, coalesce(k.recording_days, s.recording_days) as recording_days
    from tickets t join ticket_types k using (ticket_type_id) join shows s on s.show_id = t.show_id
    where t.state = 'valid' and t.holder_id is not null and s.state = 'announced' and s.is_live and k.admits_to <> 'entrance'
    union all select s.show_id, a.user_id, 'staff', s.recording_days
    from shows s cross join staff_of_course(s.course_id) a where s.state <> 'draft' and s.is_live
    union all select s.show_id, a.user_id, 'course', s.recording_days
    from shows s cross join students_of_course(s.course_id) a
    where s.state = 'announced' and s.is_live and s.audience = 'course' and (not s.is_online or s.capacity is null)
    union all select s.show_id, b.user_id, 'season', s.recording_days
    from shows s cross join seasons_of_stream(s) k cross join buyers_of_item(k.ticket_type_id) b
    where s.state = 'announced' and s.is_live and b.since < s.ends_at and b.until > s.starts_at;

-- Who may know of a show, although it is for a course's students only.
create or replace view v_show_insiders as
    select s.show_id, c.user_id from shows s cross join students_of_course(s.course_id) c where s.audience = 'course'
    union all select show_id, holder_id from tickets where holder_id is not null;

-- Whether the season pass has admitted its holder between these times: at an entrance, or to a stream without a ticket.
create or replace function is_season_used(season_id uuid, person uuid, valid_from timestamptz, valid_until timestamptz) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select exists (select from shows s
        where s.state = 'announced' and valid_from < s.ends_at and valid_until > s.starts_at
            and season_id in (select ticket_type_id from seasons_for(s))
            and coalesce(
                (select bool_or(k.is_pass and coalesce(f.scanned_at, f.watched_at) is not null)
                 from ticket_facts f join ticket_types k using (ticket_type_id)
                 where f.show_id = s.show_id and f.holder_id = person and f.state = 'valid'),
                exists (select from tickets.v_watchers w
                    where w.show_id = s.show_id and w.user_id = person and w.until >= s.postponed_at)))
$$;

-- Billing's refund button covers a whole order, so it is hidden if the buyer may not return one of the tickets.
create or replace view v_used_goods as
    select distinct t.order_id, t.ticket_type_id as item_id from tickets t join shows s using (show_id)
    where t.state = 'valid' and (t.holder_id is distinct from t.buyer_id or s.starts_at <= now() and s.state <> 'cancelled'
        or exists (select from scans c where c.ticket_id = t.ticket_id and c.is_admitted)
        or s.is_live and watched_at(t) is not null)
    union all select b.order_id, k.ticket_type_id from ticket_types k cross join buyers_of_item(k.ticket_type_id) b
    where k.season is not null and is_season_used(k.ticket_type_id, b.user_id, b.since, b.until);

-- The ticket types that staff can give to a guest now. `seats_left` is null without a limit.
create or replace view v_guest_ticket_types as
    select s.show_id, s.course_id, s.title as show_title, k.ticket_type_id, k.number, k.title,
        (select l.seats_left from billing.v_seats_left l where l.product_id = k.ticket_type_id) as seats_left
    from shows s join ticket_types k using (show_id)
    where s.state = 'announced' and s.ends_at > now() and k.is_enabled and not k.is_pass;
