-- Why: a certificate is bought once and a try again and again, neither for a time, and their daemon leads buyers to the
-- product. Code before this migration still works: the new views are empty until a slice fills them.

-- `coursegate-ctl migrate` puts the slices' views in the place of these three (libs/slices/README.md has the columns).
create view v_goods_terms as
    select null::text as slice, null::uuid as item_id, null::boolean as is_once, null::boolean as is_paused,
        null::text as about, null::text as on_refund where false;
create view v_goods_standings as
    select null::text as slice, null::uuid as user_id, null::uuid as item_id, null::boolean as is_had, null::text as note
    where false;
create view v_used_goods as select null::text as slice, null::uuid as order_id, null::uuid as item_id where false;

-- Which products hold an item.
create view v_item_offers as
    select c.item_id, p.product_id, p.state, p.created_at,
        exists (select from v_offers o where o.product_id = p.product_id and o.amount is not null) as can_be_paid,
        not exists (select from product_contents x
            where x.product_id = p.product_id and x.item_id is distinct from c.item_id) as is_alone
    from product_contents c join products p using (product_id) where c.item_id is not null;

-- `is_by_piece`: the product holds only goods that are sold by the piece. `is_paused`: it holds only goods, and none of
-- them can be delivered now. Always one row.
create function product_goods(of_product uuid) returns table (is_by_piece boolean, is_paused boolean)
language sql stable as $$
    select coalesce(bool_and(t.item_id is not null), false),
        coalesce(bool_and(c.item_id is not null
            and coalesce(t.is_paused, not exists (select from billing.v_goods g where g.item_id = c.item_id))), false)
    from billing.product_contents c left join billing.v_goods_terms t using (item_id) where c.product_id = of_product $$;

-- Whether one more of the item would give the buyer nothing. In plpgsql, so that orders of lessons plan none of this.
create function has_item(buyer uuid, item uuid) returns boolean language plpgsql stable as $$
begin
    return exists (select from billing.v_goods_standings s where s.user_id = buyer and s.item_id = item and s.is_had)
        or exists (select from billing.v_bought_goods b join billing.v_goods_terms t using (item_id)
            where b.user_id = buyer and b.item_id = item and t.is_once);
end $$;

create or replace function unowned_contents(buyer uuid, contents jsonb, wanted_until timestamptz, by_passing_in bigint[])
returns table (course_id bigint) language sql stable as $$
    select c.course_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    where case when c.item_id is not null then not billing.has_item(buyer, c.item_id)
        else not exists (select from billing.entitlements e where e.user_id = buyer
            and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(wanted_until, 'infinity')
            and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id)
            and (e.by_rule is not true or c.course_id = any (by_passing_in))) end $$;
