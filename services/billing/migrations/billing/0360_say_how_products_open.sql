-- Why: a product says how its videos open, and an order keeps what its product said. Code before this migration still
-- works: its products open by passing in courses for buyers, as its pages say.

-- Counts only in courses for buyers.
alter table products add column by_passing boolean not null default true;
update products p set by_passing = exists (select from product_contents c join seller_courses s using (course_id)
    where c.product_id = p.product_id and c.item_id is null and s.for_buyers_since is not null);

-- Null: as before this migration, by passing if it began after the course became one for buyers.
alter table entitlements add column by_rule boolean;
update entitlements e set by_rule = coalesce(e.since >= (select for_buyers_since from seller_courses c
    where c.course_id = e.course_id), false);

create or replace view v_entitlements as
    select e.user_id, e.course_id, e.lesson_id, e.since, e.until, e.order_id::text as source, 'bought' as cause,
           coalesce(e.by_rule, e.since >= c.for_buyers_since, false) as by_rule
    from entitlements e left join seller_courses c using (course_id);

-- How a product opens today, and in which courses by passing. Always one row.
create function product_opening(of_product uuid) returns table (opens text, by_passing_in bigint[])
language sql stable as $$
    select case when count(*) = 0 then 'no_videos' when bool_and(by_rule) then 'by_passing'
            when bool_or(by_rule) then 'mixed' else 'at_once' end,
        coalesce(array_agg(distinct course_id) filter (where by_rule), '{}')
    from (select c.course_id, p.by_passing and s.for_buyers_since is not null as by_rule
        from billing.products p join billing.product_contents c using (product_id)
        left join billing.seller_courses s on s.course_id = c.course_id
        where p.product_id = of_product and c.item_id is null) lessons $$;

alter table orders
    add column opens text not null default 'no_videos' check (opens in ('no_videos', 'at_once', 'by_passing', 'mixed')),
    add column by_passing_in bigint[] not null default '{}';
update orders o set (opens, by_passing_in) = (
    select case when count(*) = 0 then 'no_videos' when bool_and(by_rule) then 'by_passing'
            when bool_or(by_rule) then 'mixed' else 'at_once' end,
        coalesce(array_agg(distinct course_id) filter (where by_rule), '{}')
    from (select c.course_id, coalesce(coalesce(o.begins_at, now()) >= s.for_buyers_since, false) as by_rule
        from jsonb_to_recordset(o.contents) as c(course_id bigint, item_id uuid)
        left join seller_courses s using (course_id) where c.item_id is null) lessons);

-- A trigger, so that the orders of the version before say it, too.
create function keep_opening() returns trigger language plpgsql as $$
begin
    select opens, by_passing_in into new.opens, new.by_passing_in from billing.product_opening(new.product_id);
    return new;
end $$;
create trigger keep_opening before insert on orders for each row execute function keep_opening();

-- Like the function with three arguments. What opens by passing does not stand in for what opens at once.
create function unowned_contents(buyer uuid, contents jsonb, wanted_until timestamptz, by_passing_in bigint[])
returns table (course_id bigint) language sql stable as $$
    select c.course_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    where c.item_id is not null or not exists (select from billing.entitlements e where e.user_id = buyer
        and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(wanted_until, 'infinity')
        and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id)
        and (e.by_rule is not true or c.course_id = any (by_passing_in))) $$;
