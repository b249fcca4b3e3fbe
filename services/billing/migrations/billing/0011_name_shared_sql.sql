-- Why: statements are written whole, so that they can be pasted into psql. What several of them must agree on stands
-- here. The planner inlines these functions: keep them `language sql`, not volatile, not strict, one SELECT each.

-- A product with its contents and prices, as parallel arrays.
create view product_rows as
    select p.*, c.*, r.* from products p
    cross join lateral (
        select coalesce(array_agg(course_id), '{}') as courses, coalesce(array_agg(module_id), '{}') as modules,
            coalesce(array_agg(lesson_id), '{}') as lessons, coalesce(array_agg(item_id), '{}') as items
        from (select course_id, coalesce(module_id, 0) as module_id, coalesce(lesson_id, 0) as lesson_id,
                coalesce(item_id::text, '') as item_id
            from product_contents where product_id = p.product_id order by 1, 2, 3, 4) o) c
    cross join lateral (
        select coalesce(array_agg(currency), '{}') as currencies, coalesce(array_agg(amount), '{}') as amounts
        from prices where product_id = p.product_id) r;

-- The money that arrived for an order, and is neither spent nor on its way back. Always one row.
create function money_at_hand(of_order uuid) returns table (at_hand bigint) language sql stable as $$
    select (coalesce((select -sum(amount) from billing.ledger where order_id = of_order and account = 'buyer'), 0)
        - coalesce((select sum(r.amount) from billing.refunds r join billing.payments p using (payment_id)
            where p.order_id = of_order and r.state <> 'returned'), 0))::bigint $$;

-- A row for each of the contents that the buyer does not own until `wanted_until` (null: for ever). Another daemon's
-- goods are never owned: a buyer can always have more of them.
create function unowned_contents(buyer uuid, contents jsonb, wanted_until timestamptz)
returns table (course_id bigint) language sql stable as $$
    select c.course_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    where c.item_id is not null or not exists (select from billing.entitlements e where e.user_id = buyer
        and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(wanted_until, 'infinity')
        and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id)) $$;

-- Whether the newer order is for the same as the older. A seller may have added lessons to the product meanwhile.
create function is_same_again(newer orders, older orders) returns boolean language sql immutable as $$
    select newer.contents = older.contents
        or newer.product_id = older.product_id and newer.contents @> older.contents $$;
