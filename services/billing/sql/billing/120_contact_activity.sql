-- Orders and waitlist entries on a contact's page, for the staff who see the seller's Orders page. Free seats without a
-- seller are left out.
-- `offset 0` makes the planner look up each order in v_paid_orders instead of joining that whole view (decision 109).
create or replace view v_contact_activity as
    select o.user_id, 'order' as kind, array(select course_id from v_seller_courses where seller_id = o.seller_id) as courses,
        true as for_authors, o.number, o.title || case when o.quantity > 1 then ' × ' || o.quantity else '' end as title,
        null::text as detail,
        case when o.state = 'open' then 'awaiting payment' when o.state = 'expired' then 'expired unpaid'
            when o.state = 'cancelled' then 'cancelled' when o.state = 'refunded' then 'refunded'
            when o.granted_free_by is not null then 'gifted' when o.total = 0 then 'free order'
            when o.is_test then 'test payment' when p.refunded > 0 then 'partially refunded' else 'paid' end as note,
        '/admin/sales/orders/' || o.order_id as path, o.created_at as at, null::text as time_zone, false as is_at_venue,
        o.currency, case when o.granted_free_by is null and o.full_price > 0 then o.total end as amount, case when o.total > 0 then p.revenue end as paid
    from orders o left join lateral (select * from v_paid_orders where order_id = o.order_id offset 0) p on true
    where o.seller_id <> placeholder_seller_id()
    union all select w.user_id, 'waitlist', array(select course_id from v_seller_courses where seller_id = p.seller_id), true,
        null, p.title, null, case when w.order_id is not null then 'offered a seat' end as note,
        '/admin/sales/products/' || product_id || '/waitlist', w.joined_at, null, false, null, null, null
    from waitlist_entries w join products p using (product_id) where p.seller_id <> placeholder_seller_id();
