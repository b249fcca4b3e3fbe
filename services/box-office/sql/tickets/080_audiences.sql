-- Who has registered for a show, attended it and bought after it. The funnel, the list of attendees, messages and
-- exports all count from these views.

-- Checked in, or watched the stream or its recording. A row for each time.
create or replace view arrivals as
    select t.show_id, t.holder_id as user_id, c.scanned_at as since
    from tickets t join scans c using (ticket_id) where c.is_admitted
    union all select show_id, user_id, since from tickets.v_watchers join shows using (show_id) where until >= postponed_at;

-- Each person once. The rows of erased accounts are left out.
create or replace view v_attended as
    select distinct show_id, user_id from arrivals join accounts.v_students using (user_id);

-- Each person once: those who hold a ticket, and those who have attended without one.
create or replace view v_registered as
    select show_id, user_id, min(since) as since
    from (select show_id, holder_id as user_id, held_since as since from tickets where state = 'valid'
        union all select * from arrivals) r
    join accounts.v_students using (user_id) group by show_id, user_id;

-- The seller's paid orders other than the show's own tickets and tips: those that came by its offer, and those that
-- somebody paid after registering.
create or replace view v_event_orders as
    select s.show_id, o.user_id, o.order_id, o.currency, o.total
    from shows s join billing.v_seller_courses c using (course_id) join billing.v_paid_orders o using (seller_id)
    left join v_registered r on r.show_id = s.show_id and r.user_id = o.user_id
    where o.revenue > 0 and (o.tracking_tag = 'live-' || s.number or o.paid_at >= r.since)
        and not exists (select from ticket_types k where k.show_id = s.show_id and k.ticket_type_id = o.product_id)
        and not exists (select from billing.v_product_terms t where t.product_id = o.product_id and t.allows_custom_amount);

-- `event_buyers` reveals the seller's orders, so it requires the permission in all of the seller's courses.
create or replace view v_audiences as
    select kind, show_id as item_id, null::bigint as number, course_id,
        guarding_courses(show_id, course_id) || array(
            select o.course_id from billing.v_seller_courses c join billing.v_seller_courses o using (seller_id)
            where c.course_id = s.course_id and kind = 'event_buyers') as guarded_by,
        title, -extract(epoch from starts_at) as position
    from shows s, unnest('{registered, attended, event_buyers, waitlist}'::text[]) kind;

create or replace view v_audience_members as
    select 'registered' as kind, show_id as item_id, course_id, user_id from v_registered join shows using (show_id)
    union all select 'attended', show_id, course_id, user_id from v_attended join shows using (show_id)
    union all select 'event_buyers', show_id, course_id, user_id from v_event_orders join shows using (show_id)
    union all select 'waitlist', k.show_id, k.course_id, w.user_id
    from ticket_types k join billing.v_waiting w on w.product_id = k.ticket_type_id where w.order_id is null;
