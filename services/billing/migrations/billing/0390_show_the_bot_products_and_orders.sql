-- Why: the bot greets a newcomer with what Stars buy, and answers /paysupport with the order and its seller.
-- Code before this migration still works: it adds views.

-- One row for each product and course.
create view v_star_products as
    select distinct o.course_id, o.product_id, p.title, o.stars, s.name as seller, s.contact,
        exists (select from product_contents c where c.product_id = o.product_id and c.course_id = o.course_id
            and c.module_id is null and c.lesson_id is null and c.item_id is null) as is_whole_course
    from v_star_offers o join products p using (product_id) join sellers s using (seller_id);

-- Orders for which money has come, and orders in Stars. `stars` is null for other currencies.
create view v_support_orders as
    select o.order_id, o.number, o.user_id, o.title, o.state, o.created_at,
        case when o.currency = 'XTR' then o.total end as stars, s.name as seller, s.contact
    from orders o join sellers s using (seller_id)
    where o.given_by is null and (o.currency = 'XTR' or o.paid_at is not null);

create view v_star_payment_orders as select payment_id, order_id from payments where currency = 'XTR';
