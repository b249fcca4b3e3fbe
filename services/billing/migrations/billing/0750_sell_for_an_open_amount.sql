-- Why: a buyer names the amount for a listing that has no price, such as thanks to an author (decision 94).
-- Code before this migration still works: its slices list nothing without a price.

alter table products add column has_open_amount boolean not null default false,
    add constraint open_amounts_are_listed check (not has_open_amount or listed_by is not null);

-- Always one row.
create function product_pricing(of_product uuid) returns table (has_open_amount boolean) language sql stable as $$
    select has_open_amount from billing.products where product_id = of_product $$;

-- As before, but any currency of the seller pays a listing without a price.
create or replace view judged_listings as
    select l.*, coalesce(c.seller_id, no_seller()) as seller_id, s.name as seller, s.contact,
        case when exists (select from products p where p.product_id = l.item_id and (p.listed_by is distinct from l.slice
                    or p.seller_id <> no_seller() and p.seller_id is distinct from c.seller_id))
                or exists (select from v_goods g where g.item_id = l.item_id and g.slice <> l.slice) then 'id'
            when l.amount = 0 then ''
            when l.currency = 'XTR' and l.is_in_person then 'currency'
            when c.seller_id is null then 'seller'
            when s.needs_terms and not exists (select from seller_terms t where t.seller_id = s.seller_id) then 'terms'
            when not exists (select from provider_accounts a
                where a.seller_id = s.seller_id and a.is_on and (l.amount is null or l.currency = any (a.currencies))
                    and not (a.provider = 'transfer' and exists (
                        select from v_goods_stocks i where i.item_id = l.item_id and i.most is not null))) then 'way_to_pay'
            else '' end as missing
    from v_listings l left join seller_courses c using (course_id) left join sellers s using (seller_id);

-- The currencies in which a buyer can name an amount now.
create view v_open_amounts as
    select distinct p.product_id as item_id, currency
    from products p join provider_accounts a using (seller_id), unnest(a.currencies) currency
    where p.has_open_amount and p.state = 'on_sale' and a.is_on;
