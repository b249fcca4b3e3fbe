-- Why: one order buys several pieces, which can go back one by one; a price may be 0; a seller learns where buyers came
-- from (decision 83). Code before this migration still works: its orders have one piece.

alter table orders add column quantity int not null default 1 check (quantity between 1 and 10),
    add column returned int not null default 0, -- pieces that were given back one by one
    add column came_by text not null default '', -- the word of ?from=; empty: none
    add constraint orders_returned_check check (returned between 0 and quantity);

alter table prices drop constraint prices_amount_check, add constraint prices_amount_check check (amount >= 0);

-- The goods in orders.contents, which never changes. An index can't find orders by an item inside that JSON.
create table order_goods (
    order_id  uuid not null references orders on delete cascade,
    item_id   uuid not null,
    course_id bigint not null,
    primary key (order_id, item_id)
);
create index order_goods_by_item on order_goods (item_id);

create function list_order_goods() returns trigger language plpgsql as $$
begin
    insert into billing.order_goods select new.order_id, c.item_id, c.course_id
    from jsonb_to_recordset(new.contents) as c(item_id uuid, course_id bigint) where c.item_id is not null
    on conflict do nothing;
    return null;
end $$;
create trigger list_order_goods after insert on orders for each row when (new.contents @? '$[*].item_id')
    execute function list_order_goods();

insert into order_goods select o.order_id, c.item_id, c.course_id
from orders o, jsonb_to_recordset(o.contents) as c(item_id uuid, course_id bigint) where c.item_id is not null
on conflict do nothing;

-- The buyer has `quantity - returned` pieces, at least one: the last piece that goes back takes the row away.
create or replace view v_bought_goods as
    select o.order_id, o.user_id, g.item_id, g.course_id, o.begins_at as since, o.ends_at as until, o.quantity, o.returned
    from orders o join order_goods g using (order_id) where o.state = 'paid';

-- Every order of an item, in any state. Amounts are in the currency's smallest part, and are those of the whole order,
-- also where `is_alone` is false. `refunded` counts from the decision on, and leaves out money that came too much.
-- `refund_state` is the worst of these refunds: 'stuck' (the seller has to act), 'under_way', 'returned', or null.
create view v_goods_sales as
    select o.order_id, g.item_id, o.number, o.user_id, o.state, o.quantity,
        case when o.state = 'refunded' then o.quantity else o.returned end as returned,
        o.currency, o.total, r.refunded, r.refund_state, o.came_by, o.created_at, o.paid_at,
        o.given_by is not null as is_given, jsonb_array_length(o.contents) = 1 as is_alone
    from orders o join order_goods g using (order_id) cross join lateral (
        select coalesce(sum(r.amount), 0)::bigint as refunded,
            case when bool_or(r.state = 'stuck') then 'stuck' when bool_or(r.state <> 'returned') then 'under_way'
                when count(*) > 0 then 'returned' end as refund_state
        from payments p join refunds r using (payment_id) where p.order_id = o.order_id and r.decided_by <> 'billing') r;

-- `coursegate-ctl migrate` puts the slices' views in its place (libs/slices/README.md has the columns).
create view v_returned_goods as
    select null::text as slice, null::uuid as order_id, null::uuid as item_id, null::integer as pieces,
        null::text as asked_by, null::integer[] as percents where false;
