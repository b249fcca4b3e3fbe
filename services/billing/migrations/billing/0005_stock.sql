-- Limited stock and seats, and the waitlist. A free seat goes to the first waiting request that fits, before anybody
-- else can buy it.

-- A row is created when the first order is checked against the stock. A missing row, or one with outdated sources, is
-- recounted.
create table stocks (
    stock_id uuid primary key,
    has_product_sources boolean not null, -- the sources are products; false: items
    sources uuid[] not null, -- sorted; `taken` counts their orders
    taken int not null
);
create index stocks_by_source on stocks using gin (sources) with (fastupdate = off);

create table waitlist_entries (
    product_id uuid not null references products on delete cascade,
    user_id uuid not null,
    quantity integer not null check (quantity between 1 and 10),
    currency text not null, -- of the order, while the product has a price in this currency
    tracking_tag text not null default '', -- goes into the order
    joined_at timestamptz not null default now(),
    since timestamptz not null default clock_timestamp(), -- sorts the waitlist; a lapsed offer renews it
    expired_offer_count integer not null default 0,
    order_id uuid unique references orders on delete cascade, -- the offer
    offered_until timestamptz,
    mailbox_id uuid, -- like the next column, as in orders
    network text,
    primary key (product_id, user_id),
    check ((order_id is null) = (offered_until is null))
);
create index waitlist_entries_by_user on waitlist_entries (user_id);
create index waitlist_entries_by_mailbox on waitlist_entries (mailbox_id);
create index waitlist_entries_in_line on waitlist_entries (product_id, since) where order_id is null;
