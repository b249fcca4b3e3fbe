-- Why: each piece that somebody has bought is a ticket, whose signed code a door can check without a network.

create table tickets (
    ticket_id   uuid primary key,
    number      integer generated always as identity unique, -- stands in the QR code
    show_id     uuid not null references shows,
    kind_id     uuid not null references kinds,
    order_id    uuid not null,
    nth         smallint not null,          -- which piece of the order, from 1
    buyer_id    uuid,                       -- null, here and for the holder: the account has ended
    holder_id   uuid,
    holder_name text not null default '',   -- of a companion; empty: the name of the holder's account
    issue       smallint not null default 1, -- grows when the ticket is handed over; older codes are refused
    state       text not null default 'valid' check (state in ('valid', 'returned')),
    created_at  timestamptz not null default now(),
    returned_at timestamptz,
    -- holder: gave it back, by the seller's scale; staff: had it refunded in full; billing: has refunded one piece;
    -- order: the whole order is refunded or disputed, and the ticket comes back if the order does
    returned_by text check (returned_by in ('holder', 'staff', 'billing', 'order')),
    return_percent  smallint not null default 100 check (return_percent between 0 and 100), -- of the price
    return_asked_by text,                   -- as in the audit log; null: billing has begun it
    offer_hash  bytea unique,               -- SHA-256 of the secret in the link that hands the ticket over
    request     text not null default '' check (request in ('', 'asked', 'declined')), -- for the money back
    asked_at    timestamptz,
    unique (order_id, kind_id, nth)
);
create index tickets_by_holder on tickets (holder_id);
create index tickets_by_buyer on tickets (buyer_id);
create index tickets_asked_back on tickets (asked_at) where request = 'asked';
create index tickets_given_back on tickets (order_id, kind_id) where returned_by <> 'order';
create index tickets_by_show on tickets (show_id);

-- Cancelled shows whose staff have said that all money goes back, also money that is still on its way.
create table returned_shows (
    show_id  uuid primary key references shows,
    asked_by text not null -- as in the audit log
);

-- Ed25519. A ticket is signed by the key that was the newest when the ticket was made; doors get all public keys.
create table keys (
    number      smallint primary key check (number between 1 and 255), -- one byte of the code
    public_key  bytea not null,
    private_box bytea not null,
    created_at  timestamptz not null default now(),
    stolen_at   timestamptz
);
