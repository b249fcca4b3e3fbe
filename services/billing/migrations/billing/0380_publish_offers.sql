-- Why: the sign-in page says what a person is about to buy, and must not take that from its own address.
-- Code before this migration still works: it only adds a view.

-- What is on sale, with each price that can be paid now; a product without such a price has one row of nulls.
create view v_offers as
    select p.product_id, p.title, r.currency, r.amount
    from products p left join prices r on r.product_id = p.product_id and exists (select from provider_accounts a
        where a.seller_id = p.seller_id and a.is_on and r.currency = any (a.currencies))
    where p.state = 'on_sale' and (p.until is null or p.until > now());
