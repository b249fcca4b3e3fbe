-- Playback authorization. A page gets a token, and the edges check it.

-- One page on one device. A viewing session outlives its tokens: the page gets a new token after a change of network.
-- Each request from an edge updates the row, so no index names a column that a request changes.
create table viewing_sessions (
    viewing_id uuid primary key default gen_random_uuid(),
    token_hash bytea not null unique, -- SHA-256
    show_id uuid not null references streams,
    user_id uuid not null,
    session_id uuid, -- null: an API key has asked
    is_staff boolean not null default false,
    recording_days integer not null default 0,
    since timestamptz not null default now(),
    seen_at timestamptz not null default now(), -- the last token, or the last request that was not rejected
    counted_at timestamptz, -- the last request for the live video
    played_at timestamptz, -- the last request for the live video or the recording
    devices_per_ticket integer not null default 1,
    clients jsonb not null default '{}', -- the IP address and user agents that the token is bound to
    allows_any_client boolean not null default false, -- see bound_clients()
    refused_at timestamptz, -- the last rejection that a loose token would have avoided
    device text check (device in ('phone', 'tablet', 'computer')), -- null: no edge has seen the viewing
    ended text check (ended in ('moved', 'returned', 'signed_out'))
) with (fillfactor = 50);
create index viewing_sessions_by_show on viewing_sessions (show_id);
create index viewing_sessions_by_user on viewing_sessions (user_id, show_id);

-- How long a user saw the live video within a wall-clock minute. Staff have no rows. The rows of an erased account
-- stay under a random `user_id`, so that the totals stay.
create table viewed_minutes (
    show_id uuid not null references streams,
    user_id uuid not null,
    minute timestamptz not null,
    seconds double precision not null check (seconds between 0 and 60),
    tickets integer not null default 1, -- the highest tickets_in_use()
    primary key (show_id, user_id, minute)
) with (fillfactor = 80);
create index viewed_minutes_by_user on viewed_minutes (user_id);
create index viewed_minutes_by_age on viewed_minutes (minute);

-- The tokens that a user has got for a show since `since`. The row is also the lock for that user's viewing sessions.
create table token_counts (
    user_id uuid not null,
    show_id uuid not null,
    since timestamptz not null default now(),
    issued_token_count integer not null default 0,
    primary key (user_id, show_id)
);

-- Who sees a stream in /live and is notified of its start. The show's access rights are expensive to read. So
-- this table holds a copy, some seconds old. It grants no access: authorization reads box-office's view.
create table live_guests (
    user_id uuid not null,
    show_id uuid not null,
    is_notified boolean not null, -- staff need no notification
    primary key (user_id, show_id)
);
