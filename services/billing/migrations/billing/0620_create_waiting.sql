-- Why: people wait in line for a product that is sold out, and a free place becomes an order of the first whose wish fits.

create table waiting (
    product_id    uuid not null references products on delete cascade,
    user_id       uuid not null,
    quantity      integer not null check (quantity between 1 and 10),
    currency      text not null,            -- of the order, while the product has a price in this currency
    came_by       text not null default '', -- goes into the order
    joined_at     timestamptz not null default now(),
    since         timestamptz not null default clock_timestamp(), -- sorts the line; a lapsed offer renews it
    lapses        integer not null default 0,
    order_id      uuid unique references orders on delete cascade, -- the offer
    offered_until timestamptz,
    primary key (product_id, user_id),
    check ((order_id is null) = (offered_until is null))
);
create index waiting_by_user on waiting (user_id);

-- A person with an offer has left the line: order_id is set, and place_in_line is null.
create view v_waiting as
    select product_id, user_id, quantity,
        case when order_id is null then
            row_number() over (partition by product_id, order_id is null order by since, user_id)::int end as place_in_line,
        order_id
    from waiting;
