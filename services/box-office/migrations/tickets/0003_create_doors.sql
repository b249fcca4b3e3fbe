-- Why: helpers without accounts scan tickets, also without a network.

create table doors (
    door_id    uuid primary key,
    show_id    uuid not null references shows,
    title      text not null,
    created_at timestamptz not null default now(),
    ended_at   timestamptz
);

create table scans (
    scan_id     uuid primary key,       -- chosen by the device, so that a scan that is sent twice is stored once
    door_id     uuid not null references doors,
    ticket_id   uuid references tickets,
    is_let_in   boolean not null,       -- what the device showed
    scanned_at  timestamptz not null,   -- the device's clock, corrected by its difference to ours
    received_at timestamptz not null default now()
);
create index scans_by_ticket on scans (ticket_id) where is_let_in;
