-- Views and functions over the tables of migrations/tickets/0002_tickets.sql.

-- Whether a viewer with `days` of recording access has anything left to watch.
create or replace function is_still_watchable(s shows, days integer) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select s.ends_at > now() or exists (select from tickets.v_streams t where t.show_id = s.show_id and t.started_at is not null
        and (t.ended_at is null or t.ended_at + days * interval '24 hours' > now()))
$$;

-- When the ticket was first used to watch, or null. Watching on N devices at once uses N of the holder's tickets: those
-- held longest, and for a recording those that include it.
create or replace function watched_at(t tickets) returns timestamptz
language sql stable security definer set search_path = tickets, pg_temp as $$
    with watched as materialized (
        select greatest(w.since, s.postponed_at) as since, w.tickets, w.is_recording
        from tickets.v_watchers w join shows s using (show_id)
        where w.show_id = t.show_id and w.user_id = t.holder_id and w.until >= s.postponed_at)
    select min(w.since) from watched w where t.ticket_id in (
        select o.ticket_id from tickets o join ticket_types k using (ticket_type_id) join shows s on s.show_id = o.show_id
        where o.holder_id = t.holder_id and o.show_id = t.show_id and o.state = 'valid' and k.admits_to <> 'entrance'
        order by coalesce(k.recording_days, s.recording_days) = 0 and exists (select from watched where is_recording),
            o.held_since, o.number
        limit w.tickets)
$$;

-- Whether the person has signed out everywhere since getting a secret link.
create or replace function is_link_revoked(person uuid, got_at timestamptz) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select exists (select from accounts.v_link_revocations where user_id = person and revoked_at > got_at)
$$;

create or replace view ticket_facts as
    select t.ticket_id, t.number, t.show_id, s.number as show_number, s.title as show_title, s.course_id, s.starts_at,
        s.ends_at, t.ticket_type_id, k.number as kind_number, k.title as ticket_type_title, t.order_id, t.ordinal, t.buyer_id, t.holder_id,
        t.holder_name, t.issue, t.state, t.created_at, c.scanned_at, s.state = 'cancelled' as is_cancelled,
        t.transfer_token_hash is not null and t.offered_at is not null and m.can_transfer
            and not is_link_revoked(t.holder_id, t.offered_at) as has_pending_transfer,
        t.request, m.can_transfer,
        u.is_unused and t.request = '' and (s.starts_at > now() or s.state = 'cancelled') as can_return,
        not s.is_online and k.admits_to <> 'stream' as has_entrance, v.recording_days, c.watched_at,
        v.recording_days is not null and t.state = 'valid' and s.state = 'announced'
            and is_still_watchable(s, v.recording_days) as may_watch, s.time_zone
    from tickets t
    join shows s using (show_id)
    join ticket_types k using (ticket_type_id)
    cross join lateral (select case when s.is_live and k.admits_to <> 'entrance'
        then coalesce(k.recording_days, s.recording_days) end as recording_days) v -- null: no stream
    cross join lateral (select min(scanned_at) as scanned_at, case when s.is_live then watched_at(t) end as watched_at
        from scans where ticket_id = t.ticket_id and is_admitted) c
    cross join lateral (select t.state = 'valid' and c.scanned_at is null and c.watched_at is null as is_unused) u
    cross join lateral (select u.is_unused and not k.is_pass and s.state = 'announced' and s.ends_at > now()
        as can_transfer) m;

-- A row for each ticket type of an order whose tickets differ from what is bought, among the orders `among`. A ticket
-- type without a show is a season pass, which has no tickets.
create or replace function unreconciled_orders(among uuid[]) returns table (order_id uuid) language sql stable as $$
    select order_id
    from (select b.order_id, k.ticket_type_id, k.show_id, b.quantity, b.returned
        from billing.v_bought_goods b join tickets.ticket_types k on k.ticket_type_id = b.item_id
        where b.order_id = any (among) and k.show_id is not null) b
    full join (select order_id, ticket_type_id, count(*) as made, count(*) filter (where state = 'valid') as valid,
            count(*) filter (where returned_by = 'order') as suspended
        from tickets.tickets where order_id = any (among) group by 1, 2) t using (order_id, ticket_type_id)
    where case when b.quantity is null then t.valid > 0
        else t.made is distinct from b.quantity or t.suspended > 0 or t.valid > b.quantity - b.returned
            or t.valid > 0 and b.show_id in (select show_id from tickets.refunded_shows) end
$$;

-- Makes the tickets of one order equal to what is bought. Returns the tickets that it has changed; `what` is made,
-- restored or returned. The locks hold until the end of the transaction.
create or replace function reconcile_order(the_order uuid) returns table (changed uuid, what text) language plpgsql as $$
declare
    b record;
    bought uuid[] := '{}';
begin
    perform pg_advisory_xact_lock(hashtextextended('tickets/' || the_order, 0));
    perform from tickets.tickets where order_id = the_order order by ticket_id for update;

    -- Billing may not yet have heard that the buyer's account was merged or deleted.
    for b in select k.ticket_type_id, k.show_id, g.quantity, g.returned, n.user_id
        from billing.v_bought_goods g join tickets.ticket_types k on k.ticket_type_id = g.item_id
        left join accounts.v_merged_accounts j on j.user_id = g.user_id
        left join accounts.v_names n on n.user_id = coalesce(j.merged_into, g.user_id)
        where g.order_id = the_order and k.show_id is not null
    loop
        bought := bought || b.ticket_type_id;
        return query insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id, is_gift)
            select gen_random_uuid(), b.show_id, b.ticket_type_id, the_order, n, b.user_id, b.user_id, tickets.is_gift_order(the_order)
            from generate_series(1, b.quantity) n
            where not exists (select from tickets.tickets where order_id = the_order and ticket_type_id = b.ticket_type_id and ordinal = n)
            returning ticket_id, 'made';
        return query update tickets.tickets set state = 'valid', returned_at = null, returned_by = null
            where order_id = the_order and ticket_type_id = b.ticket_type_id and returned_by = 'order' returning ticket_id, 'restored';
        -- Return as many tickets as the seller has refunded. Used and transferred ones sort first, and so are kept.
        return query update tickets.tickets set state = 'returned', returned_at = now(), returned_by = 'billing'
            where ticket_id in (select ticket_id from tickets.ticket_facts
                where order_id = the_order and ticket_type_id = b.ticket_type_id and state = 'valid'
                order by scanned_at is null, watched_at is null, holder_id is not distinct from buyer_id,
                    request = 'requested', not has_pending_transfer, holder_name = '', ordinal
                offset b.quantity - b.returned)
            returning ticket_id, 'returned';
    end loop;

    return query update tickets.tickets set state = 'returned', returned_at = now(), returned_by = 'order'
        where order_id = the_order and state = 'valid' and ticket_type_id <> all (bought) returning ticket_id, 'returned';
    return query update tickets.tickets t
        set state = 'returned', returned_at = now(), returned_by = 'staff', return_requested_by = r.requested_by
        from tickets.refunded_shows r
        where r.show_id = t.show_id and t.order_id = the_order and t.state = 'valid'
        returning t.ticket_id, 'returned';
end $$;

create or replace view v_self_confirmed_goods as select ticket_type_id as item_id from ticket_types where show_id is not null;

create or replace view v_returned_goods as
    select order_id, ticket_type_id as item_id, count(*)::integer as unit_count,
        coalesce((array_agg(return_requested_by order by returned_at desc) filter (where return_requested_by is not null))[1],
            'box-office') as requested_by,
        array_agg(return_percent::integer order by returned_at, ordinal) as percents
    from tickets where returned_by <> 'order' group by order_id, ticket_type_id;

-- Refund requests that wait for the seller. A ticket that is scanned meanwhile was used after all.
create or replace view ticket_requests as
    select f.*, t.requested_at
    from tickets t join ticket_facts f using (ticket_id)
    where t.request = 'requested' and t.state = 'valid' and f.scanned_at is null and f.watched_at is null;

-- Reads billing's data, so that the problem is reported even while the daemon is down.
create or replace function orders_without_tickets() returns table (course_id bigint, user_id uuid, since timestamptz)
language plpgsql stable security definer set search_path = tickets, pg_temp as $$
#variable_conflict use_column
begin
    return query select s.course_id, b.user_id, b.since
    from shows s join ticket_types k using (show_id) join billing.v_bought_goods b on b.item_id = k.ticket_type_id
    where s.ends_at > now() - interval '1 day' and b.since < now() - interval '1 minute'
        and not exists (select from tickets t where t.order_id = b.order_id and t.ticket_type_id = k.ticket_type_id);
end $$;

create or replace view tickets_problems as
    select 'tickets_missing' as kind, course_id, null::uuid as user_id, min(since) as since, count(*) as n,
        count(distinct user_id) as people, null::text as detail, null::jsonb as reasons
    from (select course_id, since, user_id from orders_without_tickets()
        union all select s.course_id, d.created_at, t.holder_id
        from deliveries d join tickets t on t.ticket_id = d.ticket_ids[1] join shows s using (show_id)
        where d.created_at < now() - interval '1 minute') waiting
    group by course_id;

create or replace view tickets_today as
    select 'ticket_asked_back' as kind, guarding_courses(show_id, course_id) as courses, requested_at as since,
        '/admin/events/' || show_id || '/refund-requests' as path, null::text as currency, null::bigint as amount
    from ticket_requests;

-- The buyer of a ticket that somebody else holds learns nothing about that person. A buyer's `courses` are in
-- billing's row of the order.
create or replace view tickets_personal_data as
    select holder_id as user_id, jsonb_strip_nulls(jsonb_build_object('ticket', number, 'event', show_title,
            'kind', ticket_type_title, 'starts_at', starts_at, 'state', state, 'name', nullif(holder_name, ''),
            'checked_in_at', scanned_at, 'refund_request', nullif(request, ''))) as data,
        case when holder_id is distinct from buyer_id then array[course_id] end as courses
    from ticket_facts where holder_id is not null
    union all select buyer_id, jsonb_build_object('ticket', number, 'event', show_title, 'kind', ticket_type_title,
            'starts_at', starts_at, 'state', 'transferred'), null
    from ticket_facts where buyer_id is not null and holder_id is distinct from buyer_id;
