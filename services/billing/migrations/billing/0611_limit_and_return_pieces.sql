-- Why: an order may hold only so many pieces, a free product needs no way to pay, and billing finds the pieces that slices
-- want refunded (decision 83). Code before this migration still works: it makes no free product, and reads no new column.

alter table products add column if not exists most_per_order integer, -- null: ten
    add column if not exists most_per_person integer;                 -- null: no limit
alter table refunds add column pieces int not null default 1;         -- the quantity on the refund's fiscal receipt

-- `most`: how many pieces the buyer may order now; 0: none. `had`: the pieces that count against the buyer's limit.
-- `is_free_place`: the product is free and its places are limited, so an account gets one. Always one row. In plpgsql, so
-- that an order of lessons plans little of this. places_for() comes with a later migration.
create function piece_limit(of_product uuid, buyer uuid, out most int, out had int, out is_free_place boolean)
language plpgsql stable as $$
declare
    p billing.products;
    per_person int;
begin
    select * into p from billing.products where product_id = of_product;
    most := 1;
    had := 0;
    is_free_place := false;
    if p.term = 'forever' and not exists (select from billing.product_contents where product_id = of_product and item_id is null) then
        per_person := p.most_per_person;
        select case when bool_and(t.is_once is false) then least(10, p.most_per_order) else 1 end into most
        from billing.product_contents c left join billing.v_goods_terms t using (item_id) where c.product_id = of_product;
    end if;
    if exists (select from billing.prices where product_id = of_product and amount = 0) then
        is_free_place := billing.places_for(of_product, null) is not null;
        -- The running term and the next: else a buyer could collect years while a month is free.
        per_person := case when is_free_place then 1 when p.term in ('days', 'month', 'year') then least(per_person, 2)
            else per_person end;
    end if;
    if per_person is not null then
        -- A new order replaces the buyer's unpaid one, unless a part of its money has come.
        select coalesce(sum(o.quantity - o.returned), 0) into had from billing.orders o
        where o.user_id = buyer and o.product_id = of_product and (o.state = 'paid' and coalesce(o.ends_at > now(), true)
            or o.state = 'open' and exists (select from billing.ledger l where l.order_id = o.order_id));
        most := greatest(0, least(most, per_person - had));
    end if;
end $$;

-- Paid orders with pieces that a slice has taken back and billing has not. `pieces` counts from the order's beginning.
-- An order of several things has no price for one of them. Unless all have come back, `pieces` is 0 and the seller is asked.
-- Disputed money can't be refunded, so the order waits for the end of its dispute.
create view due_returns as
    select o.order_id, x.pieces, x.asked_by, x.items
    from orders o join (
        select r.order_id, count(*) as kinds, min(r.pieces) as least_pieces, max(r.pieces) as most_pieces,
            min(coalesce(nullif(r.asked_by, ''), r.slice)) as asked_by, array_agg(r.item_id) as items
        from v_returned_goods r join order_goods using (order_id, item_id)
        where not exists (select from v_goods g where g.item_id = r.item_id and g.slice <> r.slice)
        group by r.order_id) back using (order_id)
    cross join lateral (select back.asked_by, back.items,
        case when back.kinds = jsonb_array_length(o.contents) and back.least_pieces > o.returned
            then least(back.least_pieces, o.quantity) else 0 end as pieces) x
    where o.state = 'paid' and back.most_pieces > o.returned
        and not exists (select from payments p join disputes d using (payment_id)
            where p.order_id = o.order_id and d.state = 'opened')
        and (x.pieces > 0 or o.total > 0 and not exists (select from refund_requests q where q.order_id = o.order_id));

create or replace view v_offers as
    select p.product_id, p.title, r.currency, r.amount
    from products p left join prices r on r.product_id = p.product_id and (r.amount = 0 or exists (select from provider_accounts a
        where a.seller_id = p.seller_id and a.is_on and r.currency = any (a.currencies)))
    where p.state = 'on_sale' and (p.until is null or p.until > now());

-- A free product costs 0 Stars. The largest amount is that of domain/limits.cpp.
create or replace view v_star_offers as
    select c.course_id, c.module_id, c.lesson_id, p.product_id, r.amount as stars
    from products p join product_contents c using (product_id) join prices r using (product_id)
    where p.state = 'on_sale' and (p.until is null or p.until > now()) and c.item_id is null
        and (r.amount = 0 or r.currency = 'XTR' and r.amount <= 100000 and exists (select from provider_accounts a
            where a.seller_id = p.seller_id and a.provider = 'stars' and a.is_on and 'XTR' = any (a.currencies)));
