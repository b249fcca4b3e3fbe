-- Buyers, subscribers, people with unpaid orders, and waitlists as audiences. Each needs its right in all courses of
-- the seller.

create or replace view v_audiences as
    select a.kind, a.item_id, null::bigint as number, c.course_id,
        array(select o.course_id from v_seller_courses o where o.seller_id = c.seller_id) as guarded_by, a.title, a.position
    from (select 'buyers' as kind, seller_id as item_id, seller_id, name as title, 0 as position from sellers
        union all select 'unpaid', seller_id, seller_id, name, 0 from sellers
        union all select kind, seller_id, seller_id, name, 0
            from sellers s, unnest('{subscribers,past_due_subscribers,former_subscribers}'::text[]) kind
            where exists (select from v_subscriptions u where u.seller_id = s.seller_id)
        union all select 'product_buyers', product_id, seller_id, concat_ws(': ', listing_title, title),
            -extract(epoch from created_at) from products where state <> 'draft' and not is_restricted
        union all select 'product_waitlist', product_id, seller_id, concat_ws(': ', listing_title, title),
            -extract(epoch from created_at) from products p
            where capacity is not null or exists (select from waitlist_entries w where w.product_id = p.product_id)) a
    join v_seller_courses c using (seller_id);

-- An order belongs to the first course of its contents. An order is unpaid until the person gets that product.
create or replace view v_audience_members as
    select 'buyers' as kind, seller_id as item_id, (contents -> 0 ->> 'course_id')::bigint as course_id, user_id
    from orders where state = 'paid' and granted_free_by is null and total > 0
    union all select 'product_buyers', product_id, (contents -> 0 ->> 'course_id')::bigint, user_id
    from orders where state = 'paid' and granted_free_by is null
    union all select 'unpaid', seller_id, (contents -> 0 ->> 'course_id')::bigint, user_id
    from orders o where state in ('open', 'expired') and period is null and not exists (select from orders p
        where p.user_id = o.user_id and p.product_id = o.product_id and p.paid_at > o.created_at)
    union all select 'subscribers', seller_id, course_id, user_id from v_subscriptions where state = 'active'
    union all select 'past_due_subscribers', seller_id, course_id, user_id from v_subscriptions where state = 'past_due'
    union all select 'former_subscribers', seller_id, course_id, user_id from v_subscriptions s
    where state = 'cancelled' and not exists (select from v_subscriptions n
        where n.user_id = s.user_id and n.seller_id = s.seller_id and n.state <> 'cancelled')
    union all select 'product_waitlist', product_id, course_id, user_id
    from waitlist_entries join product_contents using (product_id);
