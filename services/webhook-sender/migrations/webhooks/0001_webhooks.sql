-- Outgoing webhooks: signed HTTP requests about course events, retried until they are delivered.

create table webhooks (
    webhook_id uuid primary key,
    user_id uuid, -- the owner; null: the admin token
    url text not null,
    types text[] not null,
    course_id bigint, -- nothing: every course that its owner may change
    state text not null default 'active',
    disabled_reason text,
    failing_since timestamptz, -- no attempt has succeeded since
    secret_ciphertext bytea not null, -- encrypted
    old_secret_ciphertext bytea, -- signs beside the new one for a while
    old_secret_expires_at timestamptz,
    created_at timestamptz not null default now(),
    includes_contact_details boolean not null default false,
    is_owned_by_member boolean not null default false, -- its owner was in a team for it when it was last saved
    constraint webhooks_state_known check (state in ('active', 'paused', 'off')),
    constraint webhooks_off_because_known check (disabled_reason in ('gone', 'failing')),
    constraint webhooks_off_for_a_reason check ((state = 'off') = (disabled_reason is not null))
);
create index webhooks_by_user on webhooks (user_id);

-- How far the event log has been turned into deliveries. Begins with what happens from now on.
create table event_log_cursor (
    is_singleton boolean primary key default true check (is_singleton),
    xid xid8 not null,
    seq bigint not null
);
insert into event_log_cursor (xid, seq) values (pg_snapshot_xmin(pg_current_snapshot()), 0);

create table deliveries (
    delivery_id bigint generated always as identity primary key, -- in the order of the event log
    webhook_id uuid not null references webhooks on delete cascade,
    event_id uuid not null,
    type text not null,
    course_id bigint, -- nothing: a test
    ordering_key text not null, -- ordering key: events of one student are sent in order
    body text not null, -- as it is sent
    state text not null default 'waiting',
    due_at timestamptz, -- the next attempt; nothing: an earlier one of `ordering_key` waits, too
    claimed_until timestamptz, -- leased by an instance
    attempt_count integer not null default 0,
    first_attempt_at timestamptz,
    last_attempt_at timestamptz,
    response_status integer, -- the response to the last attempt
    response_body text not null default '',
    problem text not null default '',
    duration_ms integer,
    created_at timestamptz not null default now(),
    constraint webhook_deliveries_state_known check (state in ('waiting', 'delivered', 'abandoned'))
);
create unique index webhook_deliveries_event_key on deliveries (webhook_id, event_id);
create index webhook_deliveries_in_order on deliveries (webhook_id, delivery_id);
create index webhook_deliveries_due on deliveries (webhook_id, due_at) where state = 'waiting';
create index webhook_deliveries_of_student on deliveries (webhook_id, ordering_key, delivery_id) where state = 'waiting';
create index webhook_deliveries_taken on deliveries (webhook_id) where claimed_until is not null;
create index webhook_deliveries_by_age on deliveries (created_at);
