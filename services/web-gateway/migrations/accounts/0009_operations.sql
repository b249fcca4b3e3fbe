-- What operators use, and the views that combine the rows of all slices.

-- Stops all changes at Boomstream. boomstream-grant reads it in each transaction that claims calls, so it works without
-- the broker.
create table boomstream_pause (
    is_enabled boolean primary key default true check (is_enabled), -- one row at most
    paused_at timestamptz not null default now(),
    paused_by text not null, -- as the audit log names them
    reason text not null
);

-- Dead letters that were retried, so that the operator sees the outcome of each.
create table redrives (
    redrive_id uuid primary key,
    queue text not null,
    actor text not null, -- as the audit log has it
    at timestamptz not null default now(),
    requeued_message_ids text[] not null, -- IDs of messages
    previously_processed text[] not null -- already processed: not resent, and no longer dead letters
);
create index redrives_by_age on redrives (at);

-- `coursegate-ctl backup` records its last results here, and the metrics show them.
create table backups (
    -- proof: a test restore. archive: this row only says that the WAL should be archived; see wal_archive_error().
    kind text primary key check (kind in ('backup', 'proof', 'archive')),
    last_attempt_at timestamptz not null default now(),
    succeeded_at timestamptz, -- the last one that did
    problem text not null -- of the last attempt; empty: it succeeded
);
