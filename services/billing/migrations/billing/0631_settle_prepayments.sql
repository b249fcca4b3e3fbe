-- Why: under law 54-FZ, money for something that happens later is a prepayment, and a second receipt settles it on the day.
-- Code before this migration still works: it sells nothing that happens later.

alter table payments add column is_prepayment boolean not null default false; -- so says the payment's receipt

-- Decided once, because each retry at the provider must send the same receipt. The self-employed (law 422-FZ) know no
-- prepayment: they issue one receipt, when the money comes.
create function mark_prepayment() returns trigger language plpgsql set enable_seqscan = off as $$
begin
    if exists (select from billing.orders o join billing.products p using (product_id)
        where o.order_id = new.order_id and p.happens_at > now()) then
        select coalesce(case when provider = 'yookassa' then settings ->> 'tax_system' <> 'self_employed'
            else settings ->> 'receipts' = 'seller' end, false)
        into new.is_prepayment from billing.provider_accounts where account_id = new.account_id;
    end if;
    return new;
end $$;
create trigger mark_prepayment before insert on payments for each row execute function mark_prepayment();

-- One row for each prepayment that has arrived. `needless`: all money had gone back by the day. `by_hand`: the provider
-- makes no receipts, or has refused this receipt, so the seller issues it.
create table second_receipts (
    payment_id      uuid primary key references payments on delete cascade, -- also the key of the call to the provider
    product_id      uuid not null references products,
    state           text not null default 'waiting' check (state in ('waiting', 'due', 'issued', 'by_hand', 'needless')),
    amount          bigint,                       -- what was left of the payment on the day; null while it waits
    earlier_refunds uuid[] not null default '{}', -- which `amount` leaves out: these refunds return a prepayment
    due_at          timestamptz,
    look_at         timestamptz,                  -- when the provider is asked next
    looks           int not null default 0,
    object_id       text,                         -- the provider's
    detail          text not null default ''      -- why the provider has refused
);
create index second_receipts_that_wait on second_receipts (product_id) where state = 'waiting';
create index second_receipts_to_look_at on second_receipts (look_at) where look_at is not null;
create index second_receipts_by_hand on second_receipts (due_at) where state = 'by_hand';

create function await_second_receipt() returns trigger language plpgsql as $$
begin
    insert into billing.second_receipts (payment_id, product_id)
    select new.payment_id, product_id from billing.orders where order_id = new.order_id on conflict do nothing;
    return null;
end $$;
create trigger await_second_receipt after insert or update of state on payments for each row
    when (new.is_prepayment and new.state = 'succeeded') execute function await_second_receipt();

-- As before, with the second receipts that the seller issues. Nobody reports those as done, so they stay for three days.
create or replace view v_today as
    select kind, array(select c.course_id from seller_courses c where c.seller_id = o.seller_id) as courses, since, path,
           currency, amount
    from (select 'sales' as kind, seller_id, paid_at as since, '/admin/sales/orders?seller=' || seller_id as path, currency,
                 total as amount
          from orders where state = 'paid' and paid_at > now() - interval '25 hours' and given_by is null and total > 0
          union all
          select 'refund_requests', o.seller_id, r.asked_at, '/admin/sales/orders/' || order_id, null, null
          from refund_requests r join orders o using (order_id) where r.state = 'asked' and o.state = 'paid'
          union all
          select 'transfers', o.seller_id, p.created_at, '/admin/sales/orders/' || order_id, p.currency, p.amount
          from payments p join orders o using (order_id) where p.state = 'open' and p.pay_text <> '' and o.state = 'open'
          union all
          select 'stuck_refunds', o.seller_id, r.decided_at, '/admin/sales/orders/' || order_id, p.currency, r.amount
          from refunds r join payments p using (payment_id) join orders o using (order_id) where r.state = 'stuck'
          union all
          select 'second_receipts', o.seller_id, s.due_at,
                 '/admin/sales/orders?seller=' || o.seller_id || '&q=' || s.product_id, p.currency, s.amount
          from second_receipts s join payments p using (payment_id) join orders o using (order_id)
          where s.state = 'by_hand' and s.due_at > now() - interval '3 days') o;
