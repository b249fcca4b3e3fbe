-- Why: helpers without accounts scan tickets, also without a network.

create table doors (
    door_id     uuid primary key,
    show_id     uuid not null references shows on delete cascade,
    title       text not null,
    secret_hash bytea not null unique,  -- SHA-256 of the secret in the link, which is an HMAC of door_id
    shows_names boolean not null,       -- whoever made the link had the right to read the holders' names
    created_at  timestamptz not null default now(),
    ended_at    timestamptz
);
create index doors_by_show on doors (show_id);

-- Only genuine codes of the door's show are stored.
create table scans (
    scan_id     uuid primary key,       -- chosen by the device, so that a scan that is sent twice is stored once
    door_id     uuid not null references doors,
    ticket_id   uuid not null references tickets,
    is_let_in   boolean not null,       -- what the device showed
    -- What we knew against the code when the scan arrived. replaced: the ticket has a newer code.
    objection   text check (objection in ('returned', 'replaced', 'double')),
    scanned_at  timestamptz not null,   -- the device's clock, corrected by its difference to ours
    received_at timestamptz not null default now()
);
create index scans_by_ticket on scans (ticket_id);
create index scans_by_door on scans (door_id);
