-- Why: a post that names a price has to name how long the purchase lasts.
-- Code before this migration still works: it adds a view.

-- `happens_at` is set for a ticket. `has_open_amount`: the buyer chooses the amount.
create view v_product_terms as
    select product_id, term, days, until, happens_at, has_open_amount from products;
