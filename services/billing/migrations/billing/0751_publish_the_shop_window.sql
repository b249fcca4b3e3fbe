-- Why: other daemons advertise products, and tell their authors what a link has earned.
-- Code before this migration still works: it adds views and an index.

-- What everybody can buy now. `prices` maps each currency that can be paid to its amount in the currency's smallest part:
-- {"RUB": 150000, "XTR": 900}. `places_left` is null for an unlimited product. `whole_courses` are the courses that the
-- product opens whole, and `courses` are all of which it has a part.
create view v_shop_window as
    select p.product_id, p.seller_id, p.title, '/shop/' || p.product_id as path, r.prices,
        (select l.places_left from v_places_left l where l.product_id = p.product_id) as places_left,
        c.courses, c.whole_courses, p.created_at
    from products p
    cross join lateral (select jsonb_object_agg(o.currency, o.amount) as prices from v_offers o
        where o.product_id = p.product_id and o.amount is not null) r
    cross join lateral (select array_agg(distinct x.course_id) as courses,
            coalesce(array_agg(x.course_id) filter (where num_nonnulls(x.module_id, x.lesson_id, x.item_id) = 0), '{}')
                as whole_courses,
            bool_and(x.item_id is not null and coalesce(
                (select bool_or(t.is_paused) from v_goods_terms t where t.item_id = x.item_id),
                not exists (select from v_goods g where g.item_id = x.item_id))) as is_paused -- as product_goods()
        from product_contents x where x.product_id = p.product_id) c
    where r.prices is not null and not p.is_restricted and not c.is_paused;

create index orders_by_source on orders (seller_id, came_by) where came_by <> '';

-- Orders that came by a link with ?from=, and have been paid. Anybody can write any word into a link, so a reader names
-- the seller, too. The amounts are as in v_goods_sales.
create view v_sales_by_source as
    select o.order_id, o.seller_id, o.came_by, o.product_id, o.title, o.paid_at, o.currency, o.total,
        (select coalesce(sum(r.amount), 0)::bigint from payments p join refunds r using (payment_id)
            where p.order_id = o.order_id and r.decided_by <> 'billing') as refunded, o.user_id
    from orders o where o.came_by <> '' and o.paid_at is not null;
