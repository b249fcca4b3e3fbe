-- Why: one order may buy several tries. Code before this migration still works: it takes any row of bought_tries.
set local check_function_bodies = off;

-- A person's sittings begin one after the other, under an advisory lock, so no try is used twice.
drop index sittings_by_order;
create index sittings_by_order on sittings (order_id, exam_id) where order_id is not null;

-- A row for each bought try that no sitting has used.
create or replace function bought_tries(exam uuid, person uuid) returns table (order_id uuid) language sql stable as $$
    select b.order_id
    from billing.v_bought_goods b, generate_series(1, b.quantity - b.returned
        - (select count(*) from rewards.sittings s where s.order_id = b.order_id and s.exam_id = exam))
    where b.user_id = person and b.item_id = exam and (b.until is null or b.until > now())
$$;
