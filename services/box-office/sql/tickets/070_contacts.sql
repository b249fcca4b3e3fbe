-- What box-office adds to web-gateway's contacts (docs/reference/extension-points.md).

-- Billing lists the buyers, so this adds the recipients of transfers, and guests who have watched. A check-in does not
-- make a guest a contact, because staff can enter one themselves.
create or replace view v_contacts as
    select t.holder_id as user_id, s.course_id from tickets t join shows s using (show_id)
    where t.holder_id is distinct from t.buyer_id and t.holder_id is not null and not is_of_former_author(t.show_id)
    union all select o.user_id, k.course_id from billing.v_goods_sales o join ticket_types k on k.ticket_type_id = o.item_id
    where o.is_complimentary and exists (select from v_watchers w join shows s using (show_id)
        where w.user_id = o.user_id and s.course_id = k.course_id and not is_of_former_author(w.show_id) offset 0);

-- A row for each ticket, and one for a stream that was watched without a ticket.
create or replace view v_contact_activity as
    select a.user_id, 'ticket' as kind, guarding_courses(a.show_id, s.course_id) as courses, false as for_authors,
        a.number, s.title, a.detail, a.note,
        '/admin/events/' || show_id || '/people' as path, s.starts_at as at, s.time_zone, not s.is_online as is_at_venue,
        null::text as currency, null::bigint as amount, null::bigint as paid
    from (select holder_id as user_id, show_id, number::bigint, concat_ws(' · ', ticket_type_title, nullif(holder_name, '')) as detail,
            case when state = 'returned' then 'ticket returned' when scanned_at is not null then 'attended in person'
                when watched_at is not null then 'watched online' when is_cancelled then 'event cancelled'
                when ends_at < now() then 'did not attend' else 'registered' end as note
        from ticket_facts
        union all select t.buyer_id, t.show_id, t.number, k.title, 'ticket transferred' as note
        from tickets t join ticket_types k using (ticket_type_id) where t.holder_id is distinct from t.buyer_id
        union all select distinct w.user_id, w.show_id, null::bigint, null, 'watched online' as note from v_watchers w
        where not exists (select from tickets t where t.holder_id = w.user_id and t.show_id = w.show_id and t.state = 'valid')) a
    join shows s using (show_id);
