-- Why: a calendar app reads what ends when from a secret address, without a session.
-- Code before this migration still works: it only adds a table.

create table calendar_links (
    user_id    uuid primary key references users on delete cascade,
    token_hash bytea not null unique, -- SHA-256 of the secret in the address
    created_at timestamptz not null default now()
);
