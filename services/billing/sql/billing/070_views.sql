-- What other slices read about sales.

-- `courses` keeps an author out of the account of somebody who has bought from others. Gifts do not count, because
-- nobody asked for them.
create or replace view v_personal_data as
    select user_id, jsonb_build_object('order', number, 'title', title, 'state', o.state, 'total', total, 'currency', currency,
        'email', email, 'ordered_at', o.created_at, 'paid_at', paid_at)
        || jsonb_strip_nulls(jsonb_build_object('source_lesson_id', source_lesson_id, 'refund_asked_at', r.requested_at,
            'refund_reason', r.reason, 'refund_answer', r.answer, 'quantity', nullif(quantity, 1),
            'returned', nullif(returned, 0), 'tracking_tag', nullif(tracking_tag, ''), 'renewal_terms', renewal_consent,
            'saved_method', (select nullif(label, '') from saved_methods m where m.payment_id = s.payment_id),
            'subscription', s.state, 'subscription_cancelled_at', s.cancelled_at)) as data,
        case when granted_free_by is null then array(select distinct (c->>'course_id')::bigint from jsonb_array_elements(contents) c) end as courses
    from orders o left join refund_requests r using (order_id) left join subscriptions s on s.subscription_id = o.order_id
    union all
    select user_id, jsonb_build_object('waits_for', p.title, 'quantity', quantity, 'joined_at', joined_at,
        'tracking_tag', tracking_tag, 'lapsed_offers', expired_offer_count), null
    from waitlist_entries join products p using (product_id);

-- What the bot offers in a chat, and for how many Stars. A free product costs 0. The largest amount is that of
-- domain/payment_limits.cpp.
create or replace view v_star_offers as
    select c.course_id, c.module_id, c.lesson_id, p.product_id, r.amount as stars, terms_version(p.product_id),
        exists (select from subscription_prices s where s.product_id = p.product_id and s.currency = 'XTR') as can_renew
    from products p join product_contents c using (product_id) join prices r using (product_id)
    where p.state = 'on_sale' and (p.until is null or p.until > now()) and c.item_id is null
        and p.product_id not in (select product_id from suspended_products)
        and (r.amount = 0 or r.currency = 'XTR' and r.amount <= 100000 and exists (select from public_accounts a
            where a.seller_id = p.seller_id and a.provider = 'stars' and 'XTR' = any (a.currencies)));

-- The currency that every form for a new price begins with: one that the course's shop accepts, money before
-- cryptocurrencies and Stars, and then the one with the most prices. The reader's language only breaks a tie.
create or replace view v_usual_currencies as
    select t.course_id, l.language, (
        select k.currency from unnest(array['USD', 'EUR', 'RUB', 'UAH', 'USDT', 'TON', 'XTR']) with ordinality k (currency, place)
        order by exists (select from provider_accounts a
                where a.seller_id = c.seller_id and a.is_enabled and k.currency = any (a.currencies)) desc,
            k.currency in ('USDT', 'TON', 'XTR'),
            (select count(*) from products p join prices r using (product_id)
                where p.seller_id = c.seller_id and r.currency = k.currency and r.amount > 0) desc,
            k.currency = l.currency desc, k.place
        limit 1) as currency
    from catalog.v_course_titles t left join v_seller_courses c using (course_id),
        (values ('en', 'EUR'), ('ru', 'RUB'), ('uk', 'UAH')) l (language, currency);

-- Problem: a provider rejects a seller's key (libs/faults).
create or replace view v_problems as
    select 'payments' as kind, null as course_id, null as user_id, null as since, null as n, null as people,
           s.name || ', ' || a.provider || ': ' || a.last_error as detail, null as reasons
    from provider_accounts a join sellers s using (seller_id) where a.is_enabled and a.last_error <> '';

-- A buyer of a course is its student, so the limits on notifications to strangers do not apply.
create or replace view v_buyers as
    select o.user_id, c.course_id
    from orders o cross join jsonb_to_recordset(o.contents) as c(course_id bigint)
    where o.state = 'paid' and o.granted_free_by is null and o.total > 0;

create or replace view v_acceptances as
    select o.user_id, c.course_id, o.paid_at as accepted_at
    from orders o cross join jsonb_to_recordset(o.contents) as c(course_id bigint)
    where o.state = 'paid' and o.granted_free_by is null and o.total = 0;

-- What is on sale, with each price that can be paid now; a product without such a price has one row of nulls. The
-- sign-in page says what a person is about to buy, and must not take that from its URL.
create or replace view v_offers as
    select p.product_id, p.title, r.currency, r.amount,
        (select s.term from subscription_prices s where s.product_id = p.product_id and s.currency = r.currency) as renewal_term
    from products p left join prices r on r.product_id = p.product_id and (r.amount = 0 or exists (select from public_accounts a
        where a.seller_id = p.seller_id and r.currency = any (a.currencies)))
    where p.state = 'on_sale' and (p.until is null or p.until > now()) and p.product_id not in (select product_id from suspended_products);

-- One row for each product and course.
create or replace view v_star_products as
    select distinct o.course_id, o.product_id, p.title, o.stars, s.name as seller, s.contact,
        exists (select from product_contents c where c.product_id = o.product_id and c.course_id = o.course_id
            and c.module_id is null and c.lesson_id is null and c.item_id is null) as is_whole_course, o.can_renew
    from v_star_offers o join products p using (product_id) join sellers s using (seller_id);

-- Orders for which money has come, and orders in Stars. `stars` is null for other currencies. Free tickets are left
-- out: they would push paid orders out of the bot's response to /paysupport.
create or replace view v_support_orders as
    select o.order_id, o.number, o.user_id, o.title, o.state, o.created_at,
        case when o.currency = 'XTR' then o.total end as stars, s.name as seller, s.contact
    from orders o join sellers s using (seller_id)
    where o.granted_free_by is null and o.full_price > 0 and (o.currency = 'XTR' or o.paid_at is not null);

create or replace view v_star_payment_orders as select payment_id, order_id from payments where currency = 'XTR';

-- The address that the buyer gave for each order. Gifts are left out, because staff entered their addresses.
create or replace view v_order_emails as select order_id, email from orders where granted_free_by is null;

-- Consent counts in the courses of the seller who received it. Courses without a seller share placeholder_seller_id(),
-- so there it counts in the order's own.
create or replace view v_offer_consents as
    select o.user_id, o.created_at as given_at, o.marketing_consent_text as consent_text,
        case when o.seller_id = placeholder_seller_id() then array(select course_id from order_courses c where c.order_id = o.order_id)
            else array(select course_id from v_seller_courses c where c.seller_id = o.seller_id) end as courses,
        case when o.seller_id = placeholder_seller_id() then o.title else s.name end as seller
    from orders o join sellers s using (seller_id) where o.marketing_consent_text is not null;

-- The one definition of revenue and of a paid order, for every report. It has each order that was paid, except gifts.
-- Amounts are in the currency's minor unit. A refund counts from the decision on, and on the day of its order; surplus
-- money is left out. An order is a sale while the seller keeps some of its money. `is_free`: a free registration that
-- still holds.
create or replace view v_paid_orders as
    select o.order_id, o.seller_id, o.user_id, o.product_id, o.title, o.tracking_tag, o.paid_at, o.currency, o.total,
        r.refunded, o.total - r.refunded as revenue, o.total > r.refunded as is_sale,
        o.total = 0 and o.state = 'paid' as is_free
    from orders o cross join lateral (select coalesce(sum(r.amount), 0)::bigint as refunded
        from payments p join refunds r using (payment_id) where p.order_id = o.order_id and r.decided_by <> 'billing') r
    where o.paid_at is not null and o.granted_free_by is null;

-- Subscriptions that are past due because the seller's account at the provider does not know their card.
create or replace view unknown_cards as
    select s.subscription_id, o.seller_id, p.created_at
    from subscriptions s join orders o on o.subscription_id = s.subscription_id and o.period = s.period + 1,
        lateral (select detail, created_at from payments
            where order_id = o.order_id and charged_method_token is not null order by created_at desc limit 1) p
    where s.state = 'past_due' and p.detail = 'unknown_method';

-- The paid periods that a ban or a manual lock has cut short, until the seller refunds some of their money.
create or replace view refund_offers as
    select o.order_id, o.subscription_id, o.seller_id, o.title, o.number, s.blocked_at
    from subscriptions s join orders o using (subscription_id) join v_paid_orders p using (order_id)
    where s.blocked_at is not null and s.blocked_at between o.paid_at and o.ends_at and o.state = 'paid' and p.refunded = 0;

-- A seller's staff are those who hold a permission in all of the seller's courses. Nobody reports the receipts that a
-- seller issues manually as done, so they stay for three days. So does the offer to refund a blocked subscriber.
create or replace view v_today as
    select kind, array(select c.course_id from v_seller_courses c where c.seller_id = o.seller_id) as courses, since, path,
           currency, amount, null::text as title, null::text as time_zone, false as is_at_venue
    from (select 'sales' as kind, seller_id, paid_at as since, '/admin/sales/orders?seller=' || seller_id as path, currency,
                 revenue as amount
          from v_paid_orders where paid_at > now() - interval '25 hours' and total > 0 and is_sale
          union all
          select 'refund_requests', o.seller_id, r.requested_at, '/admin/sales/orders/' || order_id, null, null
          from refund_requests r join orders o using (order_id) where r.state = 'requested' and o.state = 'paid'
          union all
          select 'blocked_subscribers', seller_id, blocked_at, '/admin/sales/orders/' || order_id, null, null
          from refund_offers where blocked_at > now() - interval '3 days'
          union all
          select 'postponed_renewals', o.seller_id, s.held_at, '/admin/sales/subscriptions?state=postponed&seller=' || o.seller_id, null, null
          from subscriptions s join orders o on o.order_id = s.subscription_id
          where s.hold_reason in ('unavailable', 'course_ending', 'payment_setup') and not o.is_test
          union all
          select 'unknown_cards', seller_id, created_at, '/admin/sales/payment-methods?seller=' || seller_id, null, null from unknown_cards
          union all
          select 'unknown_payments', a.seller_id, d.found_at, '/admin/sales/payment-methods?seller=' || a.seller_id, null, null
          from discrepancies d join provider_accounts a using (account_id) where d.settled_at is null and d.order_id is null
          union all
          select 'transfers', o.seller_id, p.created_at, '/admin/sales/orders/' || order_id, p.currency, p.amount
          from payments p join orders o using (order_id) where p.state = 'open' and p.payment_instructions <> '' and o.state = 'open'
          union all
          select 'stuck_refunds', o.seller_id, r.decided_at, '/admin/sales/orders/' || order_id, p.currency, r.amount
          from refunds r join payments p using (payment_id) join orders o using (order_id) where r.state = 'stuck'
          union all
          select 'failed_receipts', o.seller_id, m.since, '/admin/sales/orders/' || order_id, p.currency, m.amount
          from missing_receipts m join payments p using (payment_id) join orders o using (order_id)
          where m.status = 'canceled' and m.since > now() - interval '3 days' and not p.is_test
          union all
          select 'final_receipts', o.seller_id, s.due_at,
                 '/admin/sales/orders?seller=' || o.seller_id || '&product=' || s.product_id, p.currency, s.amount
          from final_receipts s join payments p using (payment_id) join orders o using (order_id)
          where s.state = 'manual' and s.due_at > now() - interval '3 days' and not p.is_test) o;

-- `total` and `revenue` are in whole units of the currency (base/money.hpp has the decimals). `revenue` is what the
-- seller keeps: what was paid for a paid order and has not been refunded, at most its total. `courses` are all of the
-- seller's: only someone who holds a permission in each of them sees the seller's orders. For fulfilment, which serves
-- orders and revenue to programs of the legacy system.
create or replace view v_order_totals as
    select o.number, o.user_id, o.title, o.state, o.currency, o.created_at,
        array(select c.course_id from v_seller_courses c where c.seller_id = o.seller_id) as courses,
        o.total / unit.parts as total,
        case when o.state = 'paid' then least(o.total, (
            select coalesce(sum(p.amount - (select coalesce(sum(r.amount), 0) from refunds r
                where r.payment_id = p.payment_id and r.state = 'returned')), 0)
            from payments p where p.order_id = o.order_id and p.state = 'succeeded')) else 0 end / unit.parts as revenue
    from orders o cross join lateral (
        select 10::numeric ^ case o.currency when 'XTR' then 0 when 'USDT' then 6 when 'TON' then 9 else 2 end) unit (parts);

-- The courses whose lessons can be bought now.
create or replace view v_sales_pages as
    select distinct c.course_id, '/shop?course=' || c.course_id as path
    from product_contents c join v_offers o using (product_id) where c.item_id is null and o.amount is not null;

-- Which products hold an item.
create or replace view v_item_offers as
    select c.item_id, p.product_id, p.state, p.created_at,
        exists (select from v_offers o where o.product_id = p.product_id and o.amount is not null) as can_be_paid,
        not exists (select from product_contents x
            where x.product_id = p.product_id and x.item_id is distinct from c.item_id) as is_alone
    from product_contents c join products p using (product_id) where c.item_id is not null;

-- Every order of an item, in any state. Amounts are in the currency's minor unit, and are those of the whole order,
-- also where `is_alone` is false. `refunded` counts from the decision on, and leaves out surplus money. `refund_state`
-- is the worst of these refunds: 'stuck' (the seller has to act), 'in_progress', 'returned', or null.
create or replace view v_goods_sales as
    select o.order_id, g.item_id, o.number, o.user_id, o.state, o.quantity,
        case when o.state = 'refunded' then o.quantity else o.returned end as returned,
        o.currency, o.total, r.refunded, r.refund_state, o.tracking_tag, o.created_at, o.paid_at,
        o.granted_free_by is not null as is_complimentary, jsonb_array_length(o.contents) = 1 as is_alone, o.granted_free_by,
        case when o.state = 'open' and o.holds_seats then o.expires_at end as reserved_until
    from orders o join order_goods g using (order_id) cross join lateral (
        select coalesce(sum(r.amount), 0)::bigint as refunded,
            case when bool_or(r.state = 'stuck') then 'stuck' when bool_or(r.state <> 'returned') then 'in_progress'
                when count(*) > 0 then 'returned' end as refund_state
        from payments p join refunds r using (payment_id) where p.order_id = o.order_id and r.decided_by <> 'billing') r;

-- What everybody can buy now. `prices` maps each currency that can be paid to its amount in the currency's minor unit:
-- {"RUB": 150000, "XTR": 900}. `seats_left` is null for an unlimited product. `whole_courses` are the courses that
-- the product unlocks whole, and `courses` are all of which it has a part. `renewal_terms` has the currencies of a
-- subscription, such as {"RUB": "month"}, or is null.
create or replace view v_storefront as
    select p.product_id, p.seller_id, p.title, '/shop/' || p.product_id as path, r.prices,
        (select l.seats_left from v_seats_left l where l.product_id = p.product_id) as seats_left,
        c.courses, c.whole_courses, p.created_at,
        (select jsonb_object_agg(s.currency, s.term) from subscription_prices s where s.product_id = p.product_id) as renewal_terms,
        terms_version(p.product_id)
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

-- A reader shows a code to staff only as far as site/discount_rights.hpp allows. `is_usable`: a new buyer gets the
-- discount now.
create or replace view v_promo_codes as
    select code_id, seller_id, code, percent, amount, currency, product_id, until, created_at,
        is_enabled and coalesce(until > now(), true) and coalesce(redemption_count < max_redemptions, true) as is_usable
    from promo_codes;

-- Also of products that are not on sale. Amounts are in minor units.
create or replace view v_prices as select seller_id, product_id, currency, amount from prices join products using (product_id);

-- What a usable code leaves of each price that it applies to, as base::discounted_price() computes it.
create or replace view v_discounted_prices as
    select c.code_id, r.product_id, r.currency,
        greatest(coalesce(r.amount - c.amount, r.amount * (100 - c.percent) / 100), 0) as amount
    from v_promo_codes c join v_prices r using (seller_id)
    where c.is_usable and r.amount > 0 and coalesce(c.product_id = r.product_id, true) and coalesce(c.currency = r.currency, true);

-- Orders that came by a link with ?from=, and have been paid. Anybody can put any tag into a link, so a reader names
-- the seller, too.
create or replace view v_sales_by_source as select * from v_paid_orders where tracking_tag <> '';

-- `event_starts_at` is set for a ticket. `allows_custom_amount`: the buyer chooses the amount.
create or replace view v_product_terms as
    select product_id, term, days, until, event_starts_at, allows_custom_amount from products;

-- For the model that drafts a post about a product.
create or replace view v_product_descriptions as
    select product_id, description from products;

-- v_sales_by_source once for each course of the order's seller. Courses without a seller share
-- placeholder_seller_id(), so their free seats count only for the course that gives them.
create or replace view v_course_sales_by_source as
    select c.course_id, o.order_id, o.tracking_tag, o.user_id, o.currency, o.revenue, o.is_sale, o.is_free
    from v_seller_courses c join v_sales_by_source o using (seller_id)
    union all
    select x.course_id, o.order_id, o.tracking_tag, o.user_id, o.currency, o.revenue, o.is_sale, o.is_free
    from v_sales_by_source o
    cross join lateral (select distinct course_id from product_contents where product_id = o.product_id) x
    where o.seller_id = placeholder_seller_id();

-- The IDs that no new item may take. A product or an order can outlive its item.
create or replace view v_item_ids as
    select item_id, slice as owner from v_goods
    union all select item_id, slice from v_goods_terms
    union all select stock_id, null from v_goods_stocks
    union all select product_id, null from products
    union all select item_id, null from product_contents where item_id is not null
    union all select item_id, null from order_goods;

create or replace view v_library_items as
    select user_id, 'purchases' as kind, null::bigint as course_id, null::text as title, '/purchases' as path,
        null::timestamptz as since, null::timestamptz as until, null::text as time_zone, false as is_at_venue,
        paid_at is not null as was_paid
    from orders;

-- What each product would add for the buyer, who may have access from any source. `new_videos` are those without
-- access now. A product also adds something if it outlasts the present access, has goods that the buyer lacks, or has
-- lessons that will need a purchase once they get a video. A purchase outlasts a student's own expiry, but not the course's.
-- The contents name a module, a lesson or, if both are null, the whole course; `coalesce` tests the one that is set.
create or replace function product_gains(buyer uuid, wanted uuid[])
returns table (product_id uuid, videos int, new_videos int, has_new_goods boolean, adds_nothing boolean)
language plpgsql stable security definer set search_path = billing, pg_temp as $$
declare
    closed bigint[] := array(select k.course_id from accounts.v_course_closures k where k.user_id = buyer);
begin
    return query
    with unlocked as materialized (
        select g.course_id, g.lesson_id, g.entitled_by from access.v_grants g
        where g.user_id = buyer and g.state = 'confirmed' and g.revoked_by is null and g.course_id <> all (closed)),
    held as materialized (
        select u.course_id, u.lesson_id, coalesce(x.access_until, 'infinity') as until, false as follows_unlock_rules
        from unlocked u left join accounts.v_student_expiries x on x.user_id = buyer and x.course_id = u.course_id
        where u.entitled_by is null
        union all select e.course_id, e.lesson_id, coalesce(e.until, 'infinity'), e.follows_unlock_rules
        from access.v_entitlements e where e.user_id = buyer and e.since <= now() and e.course_id <> all (closed)),
    lessons as materialized (
        select distinct p.product_id, s.course_id, s.lesson_id,
            (select count(*) from catalog.v_lesson_media m where m.course_id = s.course_id and m.lesson_id = s.lesson_id) as n,
            (select max(h.until) from held h
             where h.course_id = s.course_id and coalesce(h.lesson_id, s.lesson_id) = s.lesson_id and h.until > now()
                and (not h.follows_unlock_rules or p.on_progress and b.purchase_required_since is not null
                    or (s.course_id, s.lesson_id) in (select u.course_id, u.lesson_id from unlocked u))) as held_until,
            b.purchase_required_since is not null and s.course_id not in (
                select a.course_id from accounts.v_course_students a where a.user_id = buyer and a.has_access) as is_paywalled
        from products p join product_contents c on c.product_id = p.product_id and c.item_id is null
        join learning.v_structure s on s.course_id = c.course_id and not s.is_removed
            and coalesce(s.module_id = c.module_id, s.lesson_id = c.lesson_id, true)
        left join seller_courses b on b.course_id = c.course_id
        where p.product_id = any (wanted) and exists (select from held))
    select p.product_id, coalesce(l.n, 0)::int, coalesce(l.new, 0)::int, g.is_new,
        not g.is_new and (g.is_all or coalesce(l.is_held, false))
    from products p
    cross join lateral (select sum(x.n) as n, sum(x.n) filter (where x.held_until is null) as new,
            bool_and(coalesce(x.held_until >= coalesce(p.until, 'infinity'), false))
                filter (where x.n > 0 or x.is_paywalled or x.held_until is not null) as is_held
        from lessons x where x.product_id = p.product_id) l
    cross join lateral (select count(*) > 0 and count(*) = count(c.item_id) as is_all,
            count(*) filter (where c.item_id is not null and not has_item(buyer, c.item_id, p.until)) > 0 as is_new
        from product_contents c where c.product_id = p.product_id) g
    where p.product_id = any (wanted);
end $$;

-- The products that would add nothing for a person, and so must not be advertised to them. Read it by user_id. Tickets
-- can always be bought for a friend.
create or replace view v_redundant_products as
    select s.user_id, g.product_id from accounts.v_students s,
        product_gains(s.user_id, array(select product_id from products where state = 'on_sale' and listing_module is null)) g
    where g.adds_nothing;
