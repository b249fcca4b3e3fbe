-- Another daemon lists what it sells, and billing keeps a product in step with each listing.

-- The seller that owns the free listings of courses without a real seller. Nobody runs this seller's shop, because the
-- seller has no course.
create or replace function placeholder_seller_id() returns uuid language sql immutable as $$ select 'ffffffff-ffff-4fff-bfff-ffffffffffff'::uuid $$;

-- Each listing with its seller, and with the first thing that keeps buyers from paying. `id`: the item's id is that of
-- somebody else's product or goods, and billing ignores the listing.
-- Any currency of the seller pays a listing without a price.
create or replace view judged_listings as
    select l.slice, l.item_id, l.course_id, l.title, l.description, l.currency, l.amount, l.term, l.is_on_sale, l.sells_until,
        l.event_starts_at, l.is_in_person, l.max_per_order, l.max_per_person, l.path, l.page_title, l.is_restricted,
        l.staff_path, l.time_zone, coalesce(c.seller_id, placeholder_seller_id()) as seller_id, s.name as seller,
        case when exists (select from products p where p.product_id = l.item_id and (p.listing_module is distinct from l.slice
                    or p.seller_id <> placeholder_seller_id() and p.seller_id is distinct from c.seller_id))
                or exists (select from v_goods g where g.item_id = l.item_id and g.slice <> l.slice) then 'id'
            when l.amount = 0 then ''
            when l.currency = 'XTR' and l.is_in_person then 'currency'
            when c.seller_id is null then 'seller'
            when s.needs_terms and not exists (select from seller_terms t where t.seller_id = s.seller_id) then 'terms'
            when not exists (select from public_accounts a
                where a.seller_id = s.seller_id and (l.amount is null or l.currency = any (a.currencies))
                    and not (a.provider = 'transfer' and exists (
                        select from v_goods_stocks i where i.item_id = l.item_id and i.max_count is not null))) then 'payment_method'
            else '' end as missing
    from v_listings l left join v_seller_courses c using (course_id) left join sellers s using (seller_id);

-- For the listing's own page. `is_on_sale`: billing takes orders now. `missing`: '', 'seller', 'terms', 'payment_method',
-- 'currency' (Stars buy nothing that takes place in person) or 'id'.
create or replace view v_listed_products as
    select l.item_id,
        l.missing in ('', 'payment_method') and l.is_on_sale and coalesce(l.sells_until > now(), true)
            and exists (select from products p where p.product_id = l.item_id and p.state = 'on_sale'
                and product_id not in (select product_id from suspended_products)) as is_on_sale,
        l.missing = '' as can_be_paid, l.missing, l.seller,
        exists (select from subscription_prices s where s.product_id = l.item_id) as can_renew
    from judged_listings l;

-- Always one row. The texts are empty for a product without a listing.
create or replace function product_listing(of_product uuid) returns table (listing_path text, listing_title text, staff_path text,
    event_starts_at timestamptz, is_restricted boolean, time_zone text, is_in_person boolean) language sql stable as $$
    select coalesce(listing_path, ''), coalesce(listing_title, ''), coalesce(staff_path, ''), event_starts_at, is_restricted,
        coalesce(time_zone, 'UTC'), is_in_person
    from billing.products where product_id = of_product $$;

-- Whether the product is listed, and this person can't buy it in this currency now. It reads the listing itself, which
-- may be a moment ahead of the product. It is written in plpgsql, so that its queries are planned only when they run.
create or replace function is_off_sale(product uuid, buyer uuid, in_currency text) returns boolean language plpgsql stable as $$
declare
    p record;
begin
    select listing_module, state, seller_id into p from billing.products where product_id = product;
    if p.listing_module is null then
        return false;
    end if;
    return p.state <> 'on_sale' or not exists (select from billing.v_listings l
        where l.item_id = product and l.slice = p.listing_module and l.is_on_sale and coalesce(l.sells_until > now(), true)
            and p.seller_id in (billing.placeholder_seller_id(),
                (select c.seller_id from billing.v_seller_courses c where c.course_id = l.course_id))
            and not (in_currency = 'XTR' and l.is_in_person and l.amount > 0)
            and case when l.is_restricted then exists (select from billing.v_listing_guests g
                where g.item_id = product and g.slice = p.listing_module and g.user_id = buyer) else true end);
end $$;

-- The currencies in which a buyer can name an amount now.
create or replace view v_open_amounts as
    select distinct p.product_id as item_id, currency
    from products p join public_accounts a using (seller_id), unnest(a.currencies) currency
    where p.allows_custom_amount and p.state = 'on_sale' and p.product_id not in (select product_id from suspended_products);
