-- Orders, payments, products and pages in the staff's search (docs/reference/extending.md).

create or replace view seller_course_lists as select seller_id, array_agg(course_id) as courses from v_seller_courses group by seller_id;

create or replace view searchable_orders as
    select o.order_id, o.number, o.product_id, o.code_id, s.courses, '№ ' || o.number || ' · ' || o.title as title,
        '/admin/sales/orders/' || o.order_id as path,
        case when o.is_test then 'test order' when o.state = 'open' then 'awaiting payment'
            when o.state = 'expired' then 'expired unpaid' when o.state = 'cancelled' then 'cancelled'
            when o.state = 'refunded' then 'refunded' when o.granted_free_by is not null then 'gifted'
            when o.total = 0 then 'free order' else 'paid' end as note,
        o.user_id, o.email, o.created_at, o.currency, o.total
    from orders o join seller_course_lists s using (seller_id);

-- A product or a promo code finds its newest orders, one more than a search shows.
create or replace view v_search_results (kind, courses, title, path, note, user_id, detail, since, currency, amount,
        match_user, match_id, match_code, match_key, for_authors, time_zone, is_at_venue) as
    select *, true, null, false from (
        select 'order'::text, courses, title, path, note, user_id, email, created_at, currency, total,
            user_id as match_user, order_id, number::text, email_search_key(email)
        from searchable_orders
        union all
        select 'order', courses, o.title, path, note, user_id, email, o.created_at, currency, total,
            null, p.product_id, null, accounts.search_key(p.title)
        from products p
        cross join lateral (select * from searchable_orders where product_id = p.product_id order by number desc limit 201) o
        union all
        select 'order', courses, title, path, note, user_id, email, o.created_at, o.currency, total, null, null, c.code, null
        from promo_codes c
        cross join lateral (select * from searchable_orders where code_id = c.code_id order by number desc limit 201) o
        union all
        select 'payment', courses, title, path, note, user_id, p.provider_object_id, p.created_at, p.currency, p.amount,
            null, p.payment_id, p.provider_object_id, null
        from payments p join searchable_orders using (order_id)
        union all
        select 'payment', courses, title, path, 'refund' as note, user_id, r.provider_object_id, r.decided_at, p.currency, r.amount,
            null, r.refund_id, r.provider_object_id, null
        from refunds r join payments p using (payment_id) join searchable_orders using (order_id)
        union all
        select 'product', courses, title, '/admin/sales/products/' || product_id, null, null, null, null, null, null,
            null, product_id, null, accounts.search_key(title)
        from products join seller_course_lists using (seller_id) where listing_module is null) r;

create or replace view v_staff_pages as
    select '/admin/sales/orders' as path, 'Orders' as page_name
    union all select '/admin/sales/subscriptions', 'Subscriptions' as page_name
    union all select '/admin/sales/products', 'Products' as page_name
    union all select '/admin/sales/codes', 'Promo codes' as page_name
    union all select '/admin/sales/payment-methods', 'Payment methods' as page_name
    union all select '/admin/sales/terms', 'Seller details and terms' as page_name
    union all select '/admin/sales/ledger', 'Ledger' as page_name;
