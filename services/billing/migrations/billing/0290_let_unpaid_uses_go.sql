-- Why: unpaid orders of a few accounts must not keep a limited promo code sold out.
-- Code before this migration still works: it only adds a view.

-- Unpaid orders whose use of a code may go to another buyer. The ten minutes count from the buyer's first unpaid order
-- with the code, so ordering again gains nothing.
create view stale_code_holds as
    select o.order_id, o.code_id, o.user_id, o.created_at, tried.unpaid_orders
    from orders o, lateral (
        select count(*) as unpaid_orders, min(e.created_at) as since from orders e
        where e.user_id = o.user_id and e.code_id = o.code_id and e.paid_at is null) tried
    where o.holds_use and o.state = 'open' and tried.since < now() - interval '10 minutes'
        and not exists (select from ledger l where l.order_id = o.order_id);
