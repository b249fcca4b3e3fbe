-- Why: publisher counts the orders that a course's posts have brought, and no order of another seller.
-- Code before this migration still works: it does not read the view.

-- v_sales_by_source once for each course of the order's seller. Courses without a seller share no_seller(), so their
-- free places count only for the course that gives them.
create view v_course_sales_by_source as
    select c.course_id, o.order_id, o.came_by, o.user_id, o.currency, o.total, o.refunded
    from seller_courses c join v_sales_by_source o using (seller_id)
    union all
    select x.course_id, o.order_id, o.came_by, o.user_id, o.currency, o.total, o.refunded
    from v_sales_by_source o
    cross join lateral (select distinct course_id from product_contents where product_id = o.product_id) x
    where o.seller_id = no_seller();
