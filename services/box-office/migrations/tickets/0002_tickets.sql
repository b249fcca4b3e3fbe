-- Each unit that was bought is a ticket, whose signed code can be checked offline. Tickets are reconciled with what
-- billing has sold, and billing refunds those that are returned.

create table tickets (
    ticket_id uuid primary key,
    number integer generated always as identity unique, -- encoded in the QR code
    show_id uuid not null references shows,
    ticket_type_id uuid not null references ticket_types,
    order_id uuid not null,
    ordinal smallint not null, -- which unit of the order, from 1
    buyer_id uuid, -- null, here and for the holder: the account was deleted
    holder_id uuid,
    holder_name text not null default '', -- of a companion; empty: the name of the holder's account
    is_gift boolean not null default false, -- staff gave the order
    issue smallint not null default 1, -- increments when the ticket is transferred; older codes are rejected
    state text not null default 'valid' check (state in ('valid', 'returned')),
    created_at timestamptz not null default now(),
    returned_at timestamptz,
    -- holder: returned it, by the seller's refund schedule; staff: had it refunded in full; billing: has refunded one
    -- unit; order: the whole order is refunded or disputed, and the ticket comes back if the order does
    returned_by text check (returned_by in ('holder', 'staff', 'billing', 'order')),
    return_percent smallint not null default 100 check (return_percent between 0 and 100), -- of the price
    return_requested_by text, -- as in the audit log; null: billing has begun it
    transfer_token_hash bytea unique, -- SHA-256 of the secret in the transfer link
    offered_at timestamptz, -- null: the link was emailed to a guest, and the holder's pages do not mention it
    request text not null default '' check (request in ('', 'requested', 'declined')), -- refund request
    requested_at timestamptz,
    held_since timestamptz not null default now(),
    name_search_key text not null generated always as (accounts.search_key(holder_name)) stored,
    unique (order_id, ticket_type_id, ordinal)
);
create index tickets_by_holder on tickets (holder_id);
create index tickets_by_buyer on tickets (buyer_id);
create index tickets_asked_back on tickets (requested_at) where request = 'requested';
create index tickets_given_back on tickets (order_id, ticket_type_id) where returned_by <> 'order';
create index tickets_by_show on tickets (show_id);
create index tickets_transferred on tickets (show_id) where holder_id is distinct from buyer_id;

-- Cancelled shows whose staff have ordered full refunds, including payments that are still in progress.
create table refunded_shows (
    show_id uuid primary key references shows,
    requested_by text not null -- as in the audit log
);

-- Ed25519. A ticket is signed by the key that was the newest when the ticket was issued; scanners get all public keys.
create table keys (
    number smallint primary key check (number between 1 and 255), -- one byte of the code
    public_key bytea not null,
    private_key_ciphertext bytea not null,
    created_at timestamptz not null default now(),
    compromised_at timestamptz
);

-- Entrances, where check-in staff scan tickets without an account, also offline.
create table entrances (
    entrance_id uuid primary key,
    show_id uuid not null references shows on delete cascade,
    title text not null,
    -- SHA-256 of the secret in the link, which is an HMAC of entrance_id. Null: the check-ins made on the attendee list.
    secret_hash bytea unique,
    shows_attendee_names boolean not null, -- the link's creator had permission to view attendee names
    created_at timestamptz not null default now(),
    ended_at timestamptz
);
create index entrances_by_show on entrances (show_id);
create unique index entrances_without_link on entrances (show_id) where secret_hash is null;

-- Only genuine codes of the entrance's show are stored, and manual check-ins.
create table scans (
    scan_id uuid primary key, -- chosen by the device, so that a scan that is sent twice is stored once
    entrance_id uuid not null references entrances,
    ticket_id uuid not null references tickets,
    is_admitted boolean not null, -- what the device showed
    -- The server's reason to reject the code when the scan arrived. replaced: the ticket has a newer code.
    -- undone: staff took the check-in back. The row stays, because a device may send the scan again.
    rejection_reason text check (rejection_reason in ('returned', 'replaced', 'duplicate', 'undone')),
    is_manual boolean not null default false, -- the ticket was chosen by name or number
    scanned_at timestamptz not null, -- the device's clock, corrected by its difference to ours
    received_at timestamptz not null default now()
);
create index scans_by_ticket on scans (ticket_id);
create index scans_by_entrance on scans (entrance_id);

-- Tickets whose notification waits for its PDFs, which are not drawn inside a transaction.
create table deliveries (
    deduplication_key text primary key, -- the notification's deduplication key
    occasion text not null check (occasion in ('made', 'restored', 'transferred')),
    ticket_ids uuid[] not null, -- of one order
    created_at timestamptz not null default now(),
    queued_at timestamptz not null default now()
);
create index deliveries_in_order on deliveries (queued_at);
