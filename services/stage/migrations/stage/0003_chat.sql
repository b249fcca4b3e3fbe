-- The chat of a stream, its reactions and its moderation.

-- Adding or hiding a message takes this row's lock. So the numbers have no gaps, they are committed in their order,
-- and a change belongs to the batch `last_batch_number` + 1.
create table chats (
    show_id uuid primary key,
    slow_mode_seconds integer not null default 0 check (slow_mode_seconds between 0 and 600),
    is_questions_only boolean not null default false,
    pinned_number integer, -- a message of the staff
    last_message_number integer not null default 0,
    has_unbatched_changes boolean not null default false, -- a message was added, hidden or pinned since the batch `last_batch_number`
    last_batch_number bigint not null default 0, -- the newest closed batch
    closed_at timestamptz not null default now() - interval '1 minute',
    last_batched_message_number integer not null default 0, -- `last_message_number` when that batch was closed
    last_batch_metadata jsonb not null default '{}', -- that batch's fields other than messages
    created_at timestamptz not null default now()
);

create table messages (
    show_id uuid not null references chats on delete cascade,
    number integer not null,
    batch bigint not null,
    user_id uuid, -- null: the account was deleted
    speaker integer not null, -- the number of the sender's first message; distinguishes senders without a name
    name text, -- chat_name() at that time
    is_staff boolean not null,
    text text not null,
    html text, -- the text with clickable links; only for staff
    idempotency_key uuid, -- the form's idempotency key
    order_id uuid unique, -- set for a tip
    currency text,
    amount text, -- a decimal: "500.00"
    is_anonymous boolean not null default false, -- an anonymous tip; `speaker` is the message's own number
    sent_at timestamptz not null default clock_timestamp(),
    hidden_in_batch bigint, -- the batch that takes the message away
    primary key (show_id, number)
);
create index messages_by_batch on messages (show_id, batch, number);
create index messages_by_hiding on messages (show_id, hidden_in_batch) where hidden_in_batch is not null;
create index messages_by_writer on messages (user_id, show_id);

-- A row for each user, so that reactions wait for no common lock.
create table reaction_counts (
    show_id uuid not null references chats on delete cascade,
    user_id uuid, -- null: the account was deleted, and the totals stay
    heart integer not null,
    clap integer not null,
    fire integer not null,
    laugh integer not null,
    idempotency_keys uuid[] not null, -- the keys of the last requests
    last_reacted_at timestamptz not null default now(),
    unique (show_id, user_id)
);
create index reaction_counts_by_person on reaction_counts (user_id);

-- A ban applies to all accounts of the person. It outlives an erased account by a year, without the name.
create table bans (
    ban_id uuid primary key default gen_random_uuid(),
    course_id bigint not null,
    user_id uuid not null,
    name text, -- name and speaker of the message that led to the ban
    speaker integer not null,
    banned_at timestamptz not null default now(),
    unique (user_id, course_id)
);
create index bans_by_course on bans (course_id, banned_at);
