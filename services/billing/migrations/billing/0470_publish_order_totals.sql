-- Why: programs of the older system read orders and revenue beside the numbers of tasks, which fulfilment serves.
-- Code before this migration still works: it only adds a view.

-- `total` and `revenue` are in whole units of the currency (domain/money.cpp has the decimals). `revenue` is what the
-- seller keeps: what was paid for a paid order and has not gone back, at most its total. `courses` are all of the seller's:
-- only who holds a right in each of them sees the seller's orders.
create view v_order_totals as
    select o.number, o.user_id, o.title, o.state, o.currency, o.created_at,
        array(select c.course_id from seller_courses c where c.seller_id = o.seller_id) as courses,
        o.total / unit.parts as total,
        case when o.state = 'paid' then least(o.total, (
            select coalesce(sum(p.amount - (select coalesce(sum(r.amount), 0) from refunds r
                where r.payment_id = p.payment_id and r.state = 'returned')), 0)
            from payments p where p.order_id = o.order_id and p.state = 'succeeded')) else 0 end / unit.parts as revenue
    from orders o cross join lateral (
        select 10::numeric ^ case o.currency when 'XTR' then 0 when 'USDT' then 6 when 'TON' then 9 else 2 end) unit (parts);
