-- Why: a slice tells a person what giving a piece back brings, and billing then refunds exactly that (decision 87).
-- Code before this migration still works: it withholds nothing.

-- What the seller has kept of pieces that went back by the scale. The other pieces get no share of it.
alter table orders add column withheld bigint not null default 0 check (withheld >= 0);

-- A row for each paid order. `rest`: the money of the pieces that are left, and `piece`: that of the next one, both in
-- the currency's smallest part. `percent`: by the scale of the order's day, as storage/seller_terms.cpp reads it; null
-- without a scale. Telegram returns all Stars of a payment or none. During a dispute a piece has no price, and would
-- escape the scale.
create view v_return_terms as
    select o.order_id, o.currency, m.rest, m.rest / greatest(1, o.quantity - o.returned) as piece,
        case when t.percent > 0 and o.currency = 'XTR' then 100 else t.percent end as percent,
        jsonb_array_length(o.contents) = 1 as is_alone,
        jsonb_array_length(o.contents) = 1 and (o.currency <> 'XTR' or o.quantity = 1 or o.total = 0)
            and not exists (select from payments p join disputes d using (payment_id)
                where p.order_id = o.order_id and d.state = 'opened') as is_by_the_piece
    from orders o
    cross join lateral (
        select greatest(0, coalesce(sum(greatest(0, p.amount
            - (select coalesce(sum(r.amount), 0) from refunds r where r.payment_id = p.payment_id)
            - (select coalesce(sum(d.amount), 0) from disputes d where d.payment_id = p.payment_id and d.state <> 'won'))),
            0) - o.withheld)::bigint as rest
        from payments p where p.order_id = o.order_id and p.currency = o.currency and p.state = 'succeeded') m
    left join lateral (
        select case when s.refund_days <> '{}' then coalesce((
            select max(step.percent)::integer from unnest(s.refund_days, s.refund_percents) as step(days, percent)
            where now() - o.paid_at <= step.days * interval '24 hours'), 0) end as percent
        from seller_terms s where s.seller_id = o.seller_id
        order by case when s.since <= o.created_at then s.since end desc nulls last, s.since limit 1) t on true
    where o.state = 'paid';
