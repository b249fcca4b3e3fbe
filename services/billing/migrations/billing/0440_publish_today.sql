-- Why: a seller's first page says what was sold today, and which orders wait for the seller.
-- Code before this migration still works: it only adds a view and an index.

create index orders_by_payment on orders (paid_at) where state = 'paid';

-- A seller's people are those who hold a right in all of the seller's courses.
create view v_today as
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
          from refunds r join payments p using (payment_id) join orders o using (order_id) where r.state = 'stuck') o;
