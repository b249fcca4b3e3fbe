-- Reminders a day and an hour before a show, and calendar subscriptions.

-- Reminders that have been queued. A rescheduled show gets new ones.
create table reminders (
    show_id uuid not null references shows on delete cascade,
    starts_at timestamptz not null,
    step text not null check (step in ('day', 'hour')),
    user_id uuid not null,
    primary key (show_id, starts_at, step, user_id)
);
create index reminders_by_user on reminders (user_id);

create table calendar_links (
    user_id uuid primary key,
    token_hash bytea not null unique, -- SHA-256 of the secret in the URL
    created_at timestamptz not null default now()
);
