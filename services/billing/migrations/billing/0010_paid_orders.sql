-- Orders that have been paid, also those refunded since. Amounts are in the currency's minor unit.
create view v_paid_orders as
    select o.order_id, o.seller_id, o.user_id, o.product_id, o.came_by, o.paid_at, o.currency, o.total, r.refunded,
        o.total - r.refunded as revenue
    from orders o cross join lateral (select coalesce(sum(r.amount), 0)::bigint as refunded
        from payments p join refunds r using (payment_id) where p.order_id = o.order_id and r.decided_by <> 'billing') r
    where o.paid_at is not null and o.given_by is null;
