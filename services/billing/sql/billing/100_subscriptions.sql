-- Automatic renewal: what its code and other slices read. The tables are in 0004_payments.sql.

-- Derived, so that a database that is restored from a backup gives a period the ID that the provider already knows.
create or replace function renewal_order_id(subscription uuid, period int) returns uuid language sql immutable
return md5(subscription || '/' || period)::uuid;

-- `amount` is the price of each renewal in the currency's minor unit, and `term` is month, year or days (30 of them).
-- `paid_until` is null if every period was refunded. `unpaid_order_id` and `grace_ends_at` are set while it is past due.
create or replace view v_subscriptions as
    select s.subscription_id, o.seller_id, o.product_id, o.user_id, receipt_email(o) as email, o.title, o.term, o.currency,
        (o.contents -> 0 ->> 'course_id')::bigint as course_id,
        o.full_price as amount, a.provider, p.is_test, s.state, s.renews_at, s.created_at, s.cancelled_at, s.cancel_reason,
        greatest(case when s.state <> 'cancelled' then s.paid_until end,
            (select max(e.ends_at) from orders e where e.user_id = o.user_id and e.product_id = o.product_id and e.state = 'paid'
                and (e.subscription_id = s.subscription_id or e.paid_at <= s.cancelled_at))) as paid_until,
        case when s.state = 'past_due' then renewal_order_id(s.subscription_id, s.period + 1) end as unpaid_order_id,
        case when s.state = 'past_due' then s.retry_at + (s.grace_days_left - 1) * interval '24 hours' end as grace_ends_at,
        s.hold_reason, s.held_at, s.blocked_at is not null as is_blocked
    from subscriptions s join orders o on o.order_id = s.subscription_id
    join payments p on p.payment_id = s.payment_id join provider_accounts a using (account_id);

-- The orders whose access a renewal will continue, gifts and purchases by hand included.
create or replace view v_renewing_orders as
    select e.order_id from subscriptions s join orders o on o.order_id = s.subscription_id
    join orders e on e.user_id = o.user_id and e.product_id = o.product_id
    where s.state = 'active' and coalesce(s.hold_reason not in ('course_ending', 'archived'), true);

-- The product's contents as an order stores them.
create or replace function current_contents(of_product uuid) returns jsonb language plpgsql stable as $$
begin
    return (select coalesce(jsonb_agg(jsonb_strip_nulls(jsonb_build_object('course_id', course_id, 'module_id', module_id,
        'lesson_id', lesson_id, 'item_id', item_id)) order by course_id, module_id, lesson_id, item_id), '[]')
    from billing.product_contents where product_id = of_product);
end $$;

-- Whether `newer` holds all of `older`, and more. A whole course holds its modules and lessons, but none of its goods.
create or replace function have_contents_grown(newer jsonb, older jsonb) returns boolean language sql immutable as $$
    select newer <> older and not exists (select from jsonb_array_elements(older) o where not exists (
        select from jsonb_array_elements(newer) n where o.value @> n.value and o.value ? 'item_id' = n.value ? 'item_id')) $$;

-- Of the purchases that continue `last`, the one that ends last.
create or replace function last_order_of_term(last orders) returns orders language sql stable as $$
    select e from billing.orders e where e.user_id = last.user_id and (e.order_id = last.order_id
        or e.state = 'paid' and e.ends_at > last.ends_at and billing.is_repeat_purchase(e, last))
    order by e.ends_at desc limit 1 $$;

-- The period that follows all that the buyer has paid for, by hand or by gift, too. Months count as in update_paid
-- (storage/checkout/order_settlement.cpp). A period that would be over before its grace has passed begins now instead,
-- so nobody pays for time that is gone. A postponed one counts from its new date, but gives access from its payment on,
-- because the access that postponed it may be withdrawn. `last` is the subscription's latest paid order.
create or replace function next_period(last orders, out paid_until timestamptz, out begins_at timestamptz, out ends_at timestamptz,
    out billing_cycle_anchor timestamptz, out months int) language plpgsql stable as $$
declare
    length int := case last.term when 'month' then 1 when 'year' then 12 end;
    zone text := (select time_zone from accounts.v_notification_settings where user_id = last.user_id);
    latest billing.orders := billing.last_order_of_term(last);
    counts_from timestamptz := (select postponed_until from billing.subscriptions where subscription_id = last.subscription_id);
begin
    paid_until := latest.ends_at;
    counts_from := greatest(counts_from, paid_until);
    if counts_from = paid_until and latest.months is not null then
        billing_cycle_anchor := latest.billing_cycle_anchor;
        months := latest.months + length;
    else
        billing_cycle_anchor := counts_from;
        months := length;
    end if;
    begins_at := greatest(paid_until, least(counts_from, now()));
    ends_at := coalesce(billing.months_later(billing_cycle_anchor, months, zone), counts_from + last.days * interval '24 hours');
    if ends_at < now() + interval '4 days' then
        begins_at := now();
        billing_cycle_anchor := now();
        months := length;
        ends_at := coalesce(billing.months_later(now(), months, zone), now() + last.days * interval '24 hours');
    end if;
end $$;

-- Any order of a subscriber may move or end the subscription: a gift extends the term, a lifetime purchase replaces it.
create or replace function wake_subscriptions() returns trigger language plpgsql set enable_seqscan = off as $$
begin
    update billing.subscriptions set due_at = now() where state <> 'cancelled' and subscription_id = any (array(
        select order_id from billing.orders where user_id = new.user_id and period = 1));
    return null;
end $$;
create or replace trigger wake_subscriptions after update of state, user_id on orders for each row execute function wake_subscriptions();

-- Repeats a cancellation that a point-in-time restore has undone (deploy/package/backup). YooKassa cannot revoke a
-- saved card, so nothing else would stop the next charge. billing does the rest, and until then charges nothing.
-- `paid_period` was the last one paid before the cancellation; reconciliation finds its payment again.
create or replace function cancel_after_restore(subscription uuid, reason text, paid_period int) returns void language sql as $$
    update billing.subscriptions set pending_cancel_reason = reason, pending_cancel_period = paid_period, due_at = now()
    where subscription_id = subscription and state <> 'cancelled' $$;

-- What keeps a course from being transferred. An archived course's products count, because it can be restored.
create or replace view v_transfer_obstacles as
    select course_id, 'on_sale' as reason from product_contents join products using (product_id)
    where state = 'on_sale' and coalesce(until > now(), true) and product_id not in (select product_id from transferred_products)
    union all
    select course_id, case when exists (select from order_courses o join catalog.v_course_titles t using (course_id)
            where o.order_id = c.order_id and o.course_id <> c.course_id and t.archived_at is null)
        then 'renewing_bundle' else 'renewing' end
    from subscriptions s left join orders latest using (subscription_id, period) -- a bundle may have grown
    join order_courses c on c.order_id = coalesce(latest.order_id, s.subscription_id) where s.state <> 'cancelled'
    union all
    -- Somebody has a permission in all other courses of the shop, so only this course keeps them out of the shop.
    select c.course_id, 'shop_access' from v_seller_courses c where exists (
        select from v_seller_courses o join accounts.v_staff_permissions p using (course_id), unnest('{sales,owner}'::text[]) needed
        where o.seller_id = c.seller_id and needed = any (p.can_edit) and not exists (select from accounts.v_staff_permissions h
            where h.user_id = p.user_id and coalesce(h.course_id = c.course_id, true) and needed = any (h.can_edit))
        group by p.user_id, needed
        having count(distinct o.course_id) = (select count(*) - 1 from v_seller_courses where seller_id = c.seller_id));
