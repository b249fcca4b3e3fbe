-- Why: Stripe signs its notices with a second secret, a buyer may return to an earlier way to pay, and no way is
-- offered for an amount that it does not take. Code before this migration still works: it reads neither column.

alter table provider_accounts add column notice_secret_box bytea;

alter table payments add column chosen_at timestamptz; -- when the buyer chose this payment again; null: never

-- The largest amount is that of domain/limits.cpp.
create or replace view v_star_offers as
    select c.course_id, c.module_id, c.lesson_id, p.product_id, r.amount as stars
    from products p
    join product_contents c using (product_id)
    join prices r using (product_id)
    join provider_accounts a using (seller_id)
    where p.state = 'on_sale' and (p.until is null or p.until > now()) and r.currency = 'XTR' and r.amount <= 100000
        and a.provider = 'stars' and a.is_on and 'XTR' = any (a.currencies) and c.item_id is null;
