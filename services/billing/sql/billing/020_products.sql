-- Views and functions over the tables of migrations/billing/0002_products.sql.

-- A product with its contents and prices, as parallel arrays.
create or replace view product_rows as
    select p.product_id, p.seller_id, p.title, p.description, p.term, p.days, p.until, p.state, p.created_at, c.*, r.*
    from products p
    cross join lateral (
        select coalesce(array_agg(course_id), '{}') as courses, coalesce(array_agg(module_id), '{}') as modules,
            coalesce(array_agg(lesson_id), '{}') as lessons, coalesce(array_agg(item_id), '{}') as items
        from (select course_id, coalesce(module_id, 0) as module_id, coalesce(lesson_id, 0) as lesson_id,
                coalesce(item_id::text, '') as item_id
            from product_contents where product_id = p.product_id order by 1, 2, 3, 4) o) c
    cross join lateral (
        select coalesce(array_agg(currency), '{}') as currencies, coalesce(array_agg(amount), '{}') as amounts
        from prices where product_id = p.product_id) r;

-- The entitlements that an order's contents give now. A module gives a row for each of its lessons. Another daemon's
-- goods give none. Shared by purchases and by new lessons in a bought module, which must give the same entitlements.
create or replace function entitlements_in(contents jsonb)
returns table (course_id bigint, lesson_id bigint, module_id bigint) language sql stable as $$
    select c.course_id, coalesce(c.lesson_id, s.lesson_id), c.module_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    left join learning.v_structure s on s.course_id = c.course_id and s.module_id = c.module_id and not s.is_removed
    where c.item_id is null and (c.module_id is null or s.lesson_id is not null) $$;

-- A product's current unlock mode, and the courses in which its videos unlock as lessons are passed. Always one row.
create or replace function product_unlock_mode(of_product uuid) returns table (unlock_mode text, progress_gated_course_ids bigint[])
language sql stable as $$
    select case when count(*) = 0 then 'no_videos' when bool_and(follows_unlock_rules) then 'on_progress'
            when bool_or(follows_unlock_rules) then 'mixed' else 'immediate' end,
        coalesce(array_agg(distinct course_id) filter (where follows_unlock_rules), '{}')
    from (select c.course_id, p.on_progress and s.purchase_required_since is not null as follows_unlock_rules
        from billing.products p join billing.product_contents c using (product_id)
        left join billing.seller_courses s on s.course_id = c.course_id
        where p.product_id = of_product and c.item_id is null) lessons $$;

-- Products with a course that has left their shop. One may have gone on sale during the transfer. is_off_sale() checks
-- the same for listings.
create or replace view transferred_products as
    select product_id from catalog.v_course_titles t join product_contents using (course_id) join products p using (product_id)
    where t.transferred_at is not null and p.listing_module is null and not exists (select from seller_courses c
        where c.course_id = t.course_id and c.seller_id = p.seller_id and c.added_at >= t.transferred_at);

-- Nothing of an archived course is sold. The products keep their state, so that restoring the course resumes the sales.
create or replace view suspended_products as
    select product_id from product_contents join catalog.v_course_titles using (course_id) where archived_at is not null
    union all select product_id from transferred_products;

-- `is_by_piece`: the product holds only goods that are sold per unit, which are those with a non-null `is_once`.
-- `is_paused`: it holds only goods, and none of them can be delivered now. Always one row.
create or replace function goods_status(of_product uuid) returns table (is_by_piece boolean, is_paused boolean)
language sql stable as $$
    select coalesce(bool_and(t.is_once is not null), false),
        coalesce(bool_and(c.item_id is not null
            and coalesce(t.is_paused, not exists (select from billing.v_goods g where g.item_id = c.item_id))), false)
    from billing.product_contents c left join billing.v_goods_terms t using (item_id) where c.product_id = of_product $$;

-- The same for new buyers, to whom a suspended product is paused, too.
create or replace function product_goods(of_product uuid) returns table (is_by_piece boolean, is_paused boolean)
language sql stable as $$
    select g.is_by_piece, g.is_paused or exists (select from billing.suspended_products where product_id = of_product)
    from billing.goods_status(of_product) g $$;

-- `max_count`: how many items the buyer may order now; 0: none. `had`: the items that count against the buyer's limit.
-- `is_free_place`: the product is free and its seats are limited, so a mailbox gets one. Always one row. It is written
-- in plpgsql, so that its queries are planned only when they run. available_seats() is in 050_stock.sql.
create or replace function quantity_limit(of_product uuid, buyer uuid, out max_count int, out had int, out is_free_place boolean)
language plpgsql stable as $$
declare
    p billing.products;
    per_person int;
begin
    select * into p from billing.products where product_id = of_product;
    max_count := 1;
    had := 0;
    is_free_place := false;
    if p.term = 'forever' and not exists (select from billing.product_contents where product_id = of_product and item_id is null) then
        per_person := p.max_per_person;
        select case when bool_and(t.is_once is false) then least(10, p.max_per_order) else 1 end into max_count
        from billing.product_contents c left join billing.v_goods_terms t using (item_id) where c.product_id = of_product;
    end if;
    if exists (select from billing.prices where product_id = of_product and amount = 0) then
        is_free_place := billing.available_seats(of_product, null) is not null;
        -- At most the running term and the next one. Otherwise a buyer could stack up years of a free monthly product.
        per_person := case when is_free_place then 1 when p.term in ('days', 'month', 'year') then least(per_person, 2)
            else per_person end;
    end if;
    if per_person is not null then
        -- A new order replaces the buyer's unpaid one, unless a part of its money has come.
        select coalesce(sum(o.quantity - o.returned), 0) into had from billing.orders_of_person(buyer) o
        where o.product_id = of_product and (o.user_id = buyer or not o.has_released_seat) -- erasure frees a seat in a course
            and (o.state = 'paid' and coalesce(o.ends_at > now(), true)
            or o.state = 'open' and (o.user_id <> buyer or exists (select from billing.ledger l where l.order_id = o.order_id)));
        max_count := greatest(0, least(max_count, per_person - had));
    end if;
end $$;

-- Always one row.
create or replace function product_pricing(of_product uuid) returns table (allows_custom_amount boolean) language sql stable as $$
    select allows_custom_amount from billing.products where product_id = of_product $$;

-- A digest of what a buyer agrees to, apart from the price and the unlock mode, which have errors of their own. A
-- checkout sends back the one that it showed. It is short enough for a button in Telegram.
create or replace function terms_version(product uuid) returns text
language plpgsql stable security definer set search_path = billing, pg_temp as $$
declare
    contents jsonb := current_contents(product);
    goods jsonb;
begin
    if contents @? '$[*].item_id' then
        select jsonb_agg(jsonb_build_array((select min(description) from v_goods_terms t where t.item_id = c.item_id),
            (select min(conditions::text) from v_goods_conditions k where k.item_id = c.item_id),
            (select min(array[submissions_per_day, turnaround_seconds]) from v_goods_allowances a where a.item_id = c.item_id))
            order by c.item_id) into goods
        from product_contents c where c.product_id = product and c.item_id is not null;
    end if;
    return (select left(md5(jsonb_build_array(p.title, p.term, p.days, extract(epoch from p.until),
            extract(epoch from p.event_starts_at), p.is_in_person, contents, goods,
            (select to_jsonb(t) - 'since' from seller_terms t where t.seller_id = p.seller_id order by since desc limit 1))::text), 16)
        from products p where p.product_id = product);
end $$;
