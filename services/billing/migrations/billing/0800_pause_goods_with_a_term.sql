-- Why: a closed channel is sold for a time, and pauses while its bot can't let people in. Its row in v_goods_terms has
-- no is_once. Code before this migration still works: no such row exists until a channel is connected.

create or replace function product_goods(of_product uuid) returns table (is_by_piece boolean, is_paused boolean)
language sql stable as $$
    select coalesce(bool_and(t.is_once is not null), false),
        coalesce(bool_and(c.item_id is not null
            and coalesce(t.is_paused, not exists (select from billing.v_goods g where g.item_id = c.item_id))), false)
    from billing.product_contents c left join billing.v_goods_terms t using (item_id) where c.product_id = of_product $$;
