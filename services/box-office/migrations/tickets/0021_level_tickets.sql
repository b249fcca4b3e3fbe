-- Why: tickets follow what billing has sold, and billing refunds the tickets that come back (decision 87).

set local check_function_bodies = off;

-- A row for each kind of an order whose tickets differ from what is bought, among the orders `among`.
-- A kind without a show is a season, which has no tickets.
create function uneven_orders(among uuid[]) returns table (order_id uuid) language sql stable as $$
    select order_id
    from (select b.order_id, k.kind_id, k.show_id, b.quantity, b.returned
        from billing.v_bought_goods b join tickets.kinds k on k.kind_id = b.item_id
        where b.order_id = any (among) and k.show_id is not null) b
    full join (select order_id, kind_id, count(*) as made, count(*) filter (where state = 'valid') as valid,
            count(*) filter (where returned_by = 'order') as suspended
        from tickets.tickets where order_id = any (among) group by 1, 2) t using (order_id, kind_id)
    where case when b.quantity is null then t.valid > 0
        else t.made is distinct from b.quantity or t.suspended > 0 or t.valid > b.quantity - b.returned
            or t.valid > 0 and b.show_id in (select show_id from tickets.returned_shows) end
$$;

-- Makes the tickets of one order equal to what is bought. Returns the tickets that it has changed; `what` is made,
-- restored or returned. The locks hold until the end of the transaction.
create function level_order(the_order uuid) returns table (changed uuid, what text) language plpgsql as $$
declare
    b record;
    bought uuid[] := '{}';
begin
    perform pg_advisory_xact_lock(hashtextextended('tickets/' || the_order, 0));
    perform from tickets.tickets where order_id = the_order order by ticket_id for update;

    -- Billing may not yet have heard that the buyer's account was joined to another, or has ended.
    for b in select k.kind_id, k.show_id, g.quantity, g.returned, n.user_id
        from billing.v_bought_goods g join tickets.kinds k on k.kind_id = g.item_id
        left join accounts.v_joined_accounts j on j.user_id = g.user_id
        left join accounts.v_names n on n.user_id = coalesce(j.joined_to, g.user_id)
        where g.order_id = the_order and k.show_id is not null
    loop
        bought := bought || b.kind_id;
        return query insert into tickets.tickets (ticket_id, show_id, kind_id, order_id, nth, buyer_id, holder_id)
            select gen_random_uuid(), b.show_id, b.kind_id, the_order, n, b.user_id, b.user_id
            from generate_series(1, b.quantity) n
            where not exists (select from tickets.tickets where order_id = the_order and kind_id = b.kind_id and nth = n)
            returning ticket_id, 'made';
        return query update tickets.tickets set state = 'valid', returned_at = null, returned_by = null
            where order_id = the_order and kind_id = b.kind_id and returned_by = 'order' returning ticket_id, 'restored';
        -- The seller has refunded pieces. The tickets that are needed most come first here, and stay.
        return query update tickets.tickets set state = 'returned', returned_at = now(), returned_by = 'billing'
            where ticket_id in (select ticket_id from tickets.ticket_facts
                where order_id = the_order and kind_id = b.kind_id and state = 'valid'
                order by scanned_at is null, holder_id is not distinct from buyer_id, request = 'asked', not is_offered,
                    holder_name = '', nth
                offset b.quantity - b.returned)
            returning ticket_id, 'returned';
    end loop;

    return query update tickets.tickets set state = 'returned', returned_at = now(), returned_by = 'order'
        where order_id = the_order and state = 'valid' and kind_id <> all (bought) returning ticket_id, 'returned';
    return query update tickets.tickets t
        set state = 'returned', returned_at = now(), returned_by = 'staff', return_asked_by = r.asked_by
        from tickets.returned_shows r
        where r.show_id = t.show_id and t.order_id = the_order and t.state = 'valid'
        returning t.ticket_id, 'returned';
end $$;

create view v_returned_goods as
    select order_id, kind_id as item_id, count(*)::integer as pieces,
        coalesce((array_agg(return_asked_by order by returned_at desc) filter (where return_asked_by is not null))[1],
            'box-office') as asked_by,
        array_agg(return_percent::integer order by returned_at, nth) as percents
    from tickets where returned_by <> 'order' group by order_id, kind_id;

-- Billing's button asks for the money of a whole order, so one ticket that its buyer may not give back removes it.
create view v_used_goods as
    select distinct t.order_id, t.kind_id as item_id from tickets t join shows s using (show_id)
    where t.state = 'valid' and (t.holder_id is distinct from t.buyer_id or s.starts_at <= now() and s.state <> 'cancelled'
        or exists (select from scans c where c.ticket_id = t.ticket_id and c.is_let_in));

-- Requests for the money back that wait for the seller. A ticket that is scanned meanwhile was used after all.
create view ticket_requests as
    select f.*, t.asked_at from tickets t join ticket_facts f using (ticket_id)
    where t.request = 'asked' and t.state = 'valid' and f.scanned_at is null;

-- Reads billing's side, so that the fault is told also while the daemon is down.
create function orders_without_tickets() returns table (course_id bigint, user_id uuid, since timestamptz)
language sql stable security definer set search_path = tickets, pg_temp as $$
    select s.course_id, b.user_id, b.since
    from shows s join kinds k using (show_id) join billing.v_bought_goods b on b.item_id = k.kind_id
    where s.ends_at > now() - interval '1 day' and b.since < now() - interval '1 minute'
        and not exists (select from tickets t where t.order_id = b.order_id and t.kind_id = k.kind_id)
$$;

create view tickets_faults as
    select 'tickets_missing' as kind, course_id, null::uuid as user_id, min(since) as since, count(*) as n,
        count(distinct user_id) as people, null::text as detail, null::jsonb as reasons
    from orders_without_tickets() group by course_id;

create view tickets_today as
    select 'ticket_asked_back' as kind, array[course_id] as courses, asked_at as since,
        '/admin/events/' || show_id || '/requests' as path, null::text as currency, null::bigint as amount
    from ticket_requests;

-- The buyer of a ticket that somebody else holds learns nothing about that person. A buyer's `courses` stand in
-- billing's row of the order.
create view tickets_personal_data as
    select holder_id as user_id, jsonb_strip_nulls(jsonb_build_object('ticket', number, 'event', show_title,
            'kind', kind_title, 'starts_at', starts_at, 'state', state, 'name', nullif(holder_name, ''),
            'came_in_at', scanned_at, 'refund_request', nullif(request, ''))) as data,
        case when holder_id is distinct from buyer_id then array[course_id] end as courses
    from ticket_facts where holder_id is not null
    union all select buyer_id, jsonb_build_object('ticket', number, 'event', show_title, 'kind', kind_title,
            'starts_at', starts_at, 'state', 'handed_over'), null
    from ticket_facts where buyer_id is not null and holder_id is distinct from buyer_id;
