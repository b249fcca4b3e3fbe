-- Why: each seller counts their own orders. Numbers that were given stay, and each seller goes on from their highest.
-- Code before this migration still works: the trigger numbers its orders, too.

alter table orders alter column number drop identity, drop constraint orders_number_key,
    add column ordinal bigint generated always as identity unique; -- over all sellers: the ledger's checker walks by it
drop index orders_by_seller;
create unique index orders_by_seller on orders (seller_id, number desc);

-- A seller's new orders wait for each other from here to their COMMIT, so that no number is skipped.
create function number_order() returns trigger language plpgsql set enable_seqscan = off as $$
begin
    perform pg_advisory_xact_lock(hashtextextended('billing.order_number/' || new.seller_id, 0));
    select coalesce(max(number), 0) + 1 into new.number from billing.orders where seller_id = new.seller_id;
    return new;
end $$;
create trigger number_order before insert on orders for each row execute function number_order();
