-- Views and functions over the tables of migrations/billing/0004_payments.sql.

-- The accounts that everybody may pay to. Whatever advertises a price reads this view.
create or replace view public_accounts as select seller_id, provider, currencies from provider_accounts where is_enabled and not is_test;

-- Test money is free, so it is accepted only from staff who could give the product away anyway. It is written in
-- plpgsql, so that its queries are planned only when they run.
create or replace function may_pay_in_test_mode(person uuid, seller uuid) returns boolean language plpgsql stable as $$
begin
    return billing.can_manage_shop(person, seller, '{sales,free_access}');
end $$;

-- A bank transfer may take days, but money is refunded once the access period or the sale of tickets has ended. It is
-- written in plpgsql, so that its queries are planned only when they run.
create or replace function payment_deadline(of_order uuid, provider text, payment_window interval) returns timestamptz
language plpgsql stable as $$
begin
    if provider <> 'transfer' then
        return now() + payment_window;
    end if;
    return (select least(now() + payment_window, o.until,
            (select min(l.sells_until) from billing.v_listings l where l.item_id = o.product_id))
        from billing.orders o where o.order_id = of_order);
end $$;

-- A ledger transaction is inserted by a single statement.
create or replace function check_ledger_balance() returns trigger language plpgsql as $$
declare
    wrong text := (select transaction_key from added group by transaction_key having sum(amount) <> 0 limit 1);
begin
    if wrong is not null then
        raise exception 'ledger transaction % does not balance', wrong using constraint = 'ledger_sums_up', errcode = 'check_violation';
    end if;
    return null;
end $$;
create or replace trigger check_ledger_balance after insert on ledger referencing new table as added
    for each statement execute function check_ledger_balance();

-- Whether a Stars invoice may still be paid. The bot reads this view, because it has only seconds to answer Telegram.
create or replace view v_payable_orders as
    select p.payment_id, o.user_id, p.amount as stars,
        case when p.state = 'succeeded' or o.state in ('paid', 'refunded') then 'paid'
             when o.state = 'open' and o.expires_at > now() and p.state in ('pending', 'requested', 'open') then 'open'
             else 'over' end as state
    from payments p join orders o using (order_id)
    where p.currency = 'XTR';

-- The money that arrived for an order, and is neither spent nor being refunded. Always one row.
create or replace function order_balance(of_order uuid) returns table (at_hand bigint) language sql stable as $$
    select (coalesce((select -sum(amount) from billing.ledger where order_id = of_order and account = 'buyer'), 0)
        - coalesce((select sum(r.amount) from billing.refunds r join billing.payments p using (payment_id)
            where p.order_id = of_order and r.state <> 'returned'), 0))::bigint $$;

-- Unpaid orders whose use of a promo code may go to another buyer, so that a few accounts cannot keep a limited code
-- sold out. The ten minutes count from the buyer's first unpaid order with the code, so ordering again gains nothing.
create or replace view stale_code_holds as
    select o.order_id, o.code_id, o.user_id, o.created_at, tried.unpaid_orders
    from orders o, lateral (
        select count(*) as unpaid_orders, min(e.created_at) as since from orders_of_person(o.user_id) e
        where e.code_id = o.code_id and e.paid_at is null) tried
    where o.reserves_promo_code and o.state = 'open' and tried.since < now() - interval '10 minutes'
        and not exists (select from ledger l where l.order_id = o.order_id);

-- Paid orders with items that a slice reports as returned and billing has not refunded. `unit_count` is cumulative for the
-- order. A bundle has no price per item, so unless all items are returned, `unit_count` is 0 and the seller is asked.
-- Disputed money can't be refunded, so the order waits for the end of its dispute.
create or replace view due_returns as
    select o.order_id, x.unit_count, x.requested_by, x.items
    from orders o join (
        select r.order_id, count(*) as kinds, min(r.unit_count) as min_quantity, max(r.unit_count) as max_quantity,
            min(coalesce(nullif(r.requested_by, ''), r.slice)) as requested_by, array_agg(r.item_id) as items
        from v_returned_goods r join order_goods using (order_id, item_id)
        where not exists (select from v_goods g where g.item_id = r.item_id and g.slice <> r.slice)
        group by r.order_id) back using (order_id)
    cross join lateral (select back.requested_by, back.items,
        case when back.kinds = jsonb_array_length(o.contents) and back.min_quantity > o.returned
            then least(back.min_quantity, o.quantity) else 0 end as unit_count) x
    where o.state = 'paid' and back.max_quantity > o.returned
        and not exists (select from payments p join disputes d using (payment_id)
            where p.order_id = o.order_id and d.state = 'opened')
        and (x.unit_count > 0 or o.total > 0 and not exists (select from refund_requests q where q.order_id = o.order_id));

-- Under law 54-FZ, money for something that happens later is a prepayment, and a final receipt settles it on the day.
-- Decided once, because each retry at the provider must send the same receipt. The self-employed (law 422-FZ) know no
-- prepayment: they issue one receipt, when the money comes.
create or replace function mark_prepayment() returns trigger language plpgsql set enable_seqscan = off as $$
begin
    if exists (select from billing.orders o join billing.products p using (product_id)
        where o.order_id = new.order_id and p.event_starts_at > now()) then
        select coalesce(case when provider = 'yookassa' then settings ->> 'tax_system' <> 'self_employed'
            else settings ->> 'receipts' = 'seller' end, false)
        into new.is_prepayment from billing.provider_accounts where account_id = new.account_id;
    end if;
    return new;
end $$;
create or replace trigger mark_prepayment before insert on payments for each row execute function mark_prepayment();

create or replace function schedule_final_receipt() returns trigger language plpgsql as $$
begin
    insert into billing.final_receipts (payment_id, product_id)
    select new.payment_id, product_id from billing.orders where order_id = new.order_id on conflict do nothing;
    return null;
end $$;
create or replace trigger schedule_final_receipt after insert or update of state on payments for each row
    when (new.is_prepayment and new.state = 'succeeded') execute function schedule_final_receipt();

-- A row for each paid order. `rest`: the money of the items that are left, and `piece`: that of the next one, both in
-- the currency's minor unit. `percent`: by the refund schedule of the order's day, as storage/sellers/seller_terms.cpp
-- reads it; null without a refund schedule. Telegram returns all Stars of a payment or none. During a dispute an item
-- has no price, and would escape the refund schedule.
create or replace view v_return_terms as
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
            0) - o.withheld_amount)::bigint as rest
        from payments p where p.order_id = o.order_id and p.currency = o.currency and p.state = 'succeeded') m
    left join lateral (
        select case when s.refund_tier_days <> '{}' then coalesce((
            select max(step.percent)::integer from unnest(s.refund_tier_days, s.refund_tier_percents) as step(days, percent)
            where now() - o.paid_at <= step.days * interval '24 hours'), 0) end as percent
        from seller_terms s where s.seller_id = o.seller_id
        order by case when s.since <= o.created_at then s.since end desc nulls last, s.since limit 1) t on true
    where o.state = 'paid';

-- The prices at which everybody can subscribe, for the lists that show a price. The checkout decides by can_renew() of
-- domain/renewal_decision.hpp, whose limit for Stars this repeats.
create or replace view subscription_prices as
    select p.product_id, r.currency, p.term from products p join prices r using (product_id)
    where p.term in ('month', 'year') and r.amount > 0 and (r.currency <> 'XTR' or p.term = 'month' and r.amount <= 10000)
        and exists (select from provider_accounts a where a.seller_id = p.seller_id and a.is_enabled and not a.is_test
            and a.renewal = 'on' and r.currency = any (a.currencies));
