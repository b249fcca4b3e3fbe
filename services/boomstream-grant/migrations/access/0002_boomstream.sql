-- Boomstream's health, the audits of its buyers, and what they find. Boomstream admits a buyer on a limited number of
-- devices. Buyers that were created elsewhere are listed, so that an author can import them.

-- Queries join this row, so it must exist before the first call (libs/budget).
insert into call_budgets (provider) values ('boomstream');

create table audits (
    request_id uuid primary key,
    course_id bigint not null,
    dry_run boolean not null,
    max_repairs int not null check (max_repairs >= 0),
    actor text not null,
    scheduled_date date, -- the daily audit of that day; repairs follow its dry run
    state text not null default 'waiting' check (state in ('waiting', 'running', 'done', 'failed')),
    missing int not null default 0,
    extra int not null default 0,
    wrong_expiry_count int not null default 0,
    repaired int not null default 0,
    findings jsonb not null default '[]',
    detail text, -- why it failed
    claimed_until timestamptz, -- running; past: its instance is gone, it starts again
    requested_at timestamptz not null default now(),
    started_at timestamptz,
    finished_at timestamptz,
    claim_count int not null default 0 -- numbers the claims, so that an instance notices when its own has expired
);
create index audits_open on audits (requested_at) where state in ('waiting', 'running');
create unique index audits_daily on audits (course_id, scheduled_date, dry_run)
    where scheduled_date is not null and state <> 'failed';

-- Whether each course's API key works. While it does not, the only calls are probes after 1, 2, 4, … and then every 30
-- s, so a transient rejection costs a second.
create table provider_health (
    course_id bigint primary key,
    ok boolean not null default true,
    problem text, -- a message for the author
    last_ok_at timestamptz,
    next_probe_at timestamptz not null default now(),
    probe_count int not null default 0, -- since the key failed
    updated_at timestamptz not null default now(),
    reasons jsonb, -- `problem` as phrases (texts/phrase.hpp)
    failed_at timestamptz not null default now(), -- the first failure since the course's settings last changed
    next_subscription_check_at timestamptz not null default now() + interval '3 minutes'
);

-- A version counter for course settings, which invalidates the workers' caches. Incremented in the transaction that
-- marks the affected students dirty.
create table course_versions (
    course_id bigint primary key,
    version bigint not null default 1
);

-- Rate limit: at most one listbuyers per subscription in 5 s, across all callers.
create table subscription_lists (
    subscription_code text primary key,
    next_at timestamptz not null,
    activations int, -- what Boomstream gives a new buyer; null: not known
    fetch_activations_at timestamptz not null default '-infinity'
) with (fillfactor = 50);

-- User requests about buyers. Rows are kept 30 days.
create table buyer_requests (
    request_id uuid primary key,
    kind text not null check (kind in ('playback', 'renew', 'take_over', 'leave')),
    course_id bigint not null,
    user_id uuid,
    actor text not null,
    lesson_id bigint, -- for kind 'playback': the lesson whose player has stalled
    state text not null default 'pending' check (state in ('pending', 'done', 'refused')),
    detail text not null default '',
    at timestamptz not null default now() -- of `state`
);
create index buyer_requests_pending on buyer_requests (kind, at) where state = 'pending';

-- External buyers: listed by Boomstream but not created by Coursegate. They are never changed until they are imported.
create table external_buyers (
    external_buyer_id uuid primary key,
    course_id bigint not null, -- whose key sees them
    subscription_code text not null,
    hash_hmac bytea not null, -- to recognise the code later
    hash_ciphertext bytea not null, -- encrypted: (access.external_buyers, hash_ciphertext, external_buyer_id)
    email text not null,
    ends_at timestamptz, -- null: never
    activations_left int,
    is_ignored boolean not null default false, -- staff chose to ignore it
    found_at timestamptz not null default now(),
    unique (subscription_code, hash_hmac)
);
create index external_buyers_of_course on external_buyers (course_id, email);

-- Unresolved audit findings that need manual action.
create table audit_findings (
    course_id bigint not null,
    kind text not null check (kind in ('subscription_gone', 'buyers_missing', 'repeats_stopped')),
    subscription_code text not null default '',
    buyers int not null default 0,
    detail text not null default '',
    since timestamptz not null default now(),
    primary key (course_id, kind, subscription_code)
);

-- Progress of replacing codes that several Boomstream projects know. Nobody knows yet whether Boomstream gives one
-- email a second code: one buyer tries it.
create table code_migrations (
    is_singleton boolean primary key default true check (is_singleton), -- one row
    state text not null default 'trying' check (state in ('trying', 'going', 'stopped')),
    course_id bigint, -- of the buyer that stopped it
    detail text not null default '',
    since timestamptz not null default now()
);
insert into code_migrations default values;

-- Whether one address can hold two codes in a single subscription (storage/duplicate_email_probes.hpp).
create table duplicate_email_probes (
    course_id bigint not null,
    subscription_code text not null,
    videos text[] not null, -- the course's videos in the subscription
    allows_duplicate_email boolean, -- null: not known
    due_at timestamptz default now(), -- also the end of a claim; null: nothing is left to do
    claim_count int not null default 0,
    failures int not null default 0,
    -- Made-up addresses work in every case, so students do not wait for a probe that keeps failing.
    admits_buyers boolean generated always as (allows_duplicate_email is not null or failures >= 3) stored,
    primary key (course_id, subscription_code)
);

-- How moves from a group into this single subscription went (storage/group_subscription_migration.hpp). No row: none was verified yet.
create table group_migrations (
    course_id bigint not null,
    subscription_code text not null,
    is_stopped boolean not null,
    primary key (course_id, subscription_code)
);
