-- Why: each piece that somebody has bought is a ticket, whose signed code a door can check without a network.

create table tickets (
    ticket_id   uuid primary key,
    number      integer generated always as identity unique, -- stands in the QR code
    show_id     uuid not null references shows,
    kind_id     uuid not null references kinds,
    order_id    uuid not null,
    nth         smallint not null,          -- which piece of the order, from 1
    buyer_id    uuid not null,
    holder_id   uuid,                       -- null: the account has ended
    holder_name text not null default '',   -- of a companion; empty: the name of the holder's account
    issue       smallint not null default 1, -- grows when the ticket is handed over; older codes are refused
    state       text not null default 'valid' check (state in ('valid', 'returned')),
    created_at  timestamptz not null default now(),
    returned_at timestamptz,
    unique (order_id, kind_id, nth)
);
create index tickets_by_holder on tickets (holder_id);
create index tickets_by_show on tickets (show_id);

-- Ed25519. The newest signs; doors get all public keys.
create table keys (
    number      smallint primary key,
    public_key  bytea not null,
    private_box bytea not null,
    created_at  timestamptz not null default now()
);
