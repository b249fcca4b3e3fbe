-- What box-office adds to web-gateway's contacts (docs/reference/extending.md).

-- Billing lists the buyers, so this adds the recipients of transfers, and guests who have watched. A check-in does not
-- make a guest a contact, because staff can enter one themselves.
-- `offset 0` makes the planner look up each guest's viewings instead of joining all of them (decision 109).
create or replace view v_contacts as
    -- The recipients of transferred tickets.
    select ticket.holder_id as user_id, event.course_id
    from tickets ticket
    join shows as event using (show_id)
    where ticket.holder_id is distinct from ticket.buyer_id
        and ticket.holder_id is not null
        and not is_of_former_author(ticket.show_id)
    union all
    -- The guests who were given a ticket and have watched a stream of the same course.
    select sale.user_id, ticket_type.course_id
    from billing.v_goods_sales sale
    join ticket_types ticket_type on ticket_type.ticket_type_id = sale.item_id
    where sale.is_complimentary
        and exists (
            select from v_watchers watcher
            join shows as event using (show_id)
            where watcher.user_id = sale.user_id
                and event.course_id = ticket_type.course_id
                and not is_of_former_author(watcher.show_id)
            offset 0);

-- A row for each ticket, and one for a stream that was watched without a ticket.
create or replace view v_contact_activity as
    select activity.user_id,
        'ticket' as kind,
        guarding_courses(activity.show_id, event.course_id) as courses,
        false as for_authors,
        activity.number,
        event.title,
        activity.detail,
        activity.note,
        '/admin/events/' || show_id || '/people' as path,
        event.starts_at as at,
        event.time_zone,
        not event.is_online as is_at_venue,
        null::text as currency, -- billing's row for the order shows the money
        null::bigint as amount,
        null::bigint as paid
    from (
        -- Each ticket, for its holder.
        select holder_id as user_id, show_id, number::bigint,
            concat_ws(' · ', ticket_type_title, nullif(holder_name, '')) as detail,
            case
                when state = 'returned' then 'ticket returned'
                when scanned_at is not null then 'attended in person'
                when watched_at is not null then 'watched online'
                when is_cancelled then 'event cancelled'
                when ends_at < now() then 'did not attend'
                else 'registered'
            end as note
        from ticket_facts
        union all
        -- A transferred ticket once more, for its buyer.
        select ticket.buyer_id, ticket.show_id, ticket.number, ticket_type.title, 'ticket transferred' as note
        from tickets ticket
        join ticket_types ticket_type using (ticket_type_id)
        where ticket.holder_id is distinct from ticket.buyer_id
        union all
        -- A stream that was watched without a valid ticket, so the row has no number and no detail.
        select distinct watcher.user_id, watcher.show_id, null::bigint, null, 'watched online' as note
        from v_watchers watcher
        where not exists (
            select from tickets ticket
            where ticket.holder_id = watcher.user_id
                and ticket.show_id = watcher.show_id
                and ticket.state = 'valid')
    ) activity
    join shows as event using (show_id);
