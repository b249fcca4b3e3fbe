-- Bots, chats and the people in them. An update is stored before it is confirmed, and a message before it is sent, so a
-- crash loses neither.
--
-- The planner inlines rights_of(). Keep it a single select in `language sql`, neither volatile nor strict.

-- A bot of the settings: 'main', 'video', …
create table bots (
    name text primary key,
    bot_id bigint not null,
    username text not null,
    profile_digest text not null default '', -- digest of the commands, the menu button and the webhook it was given
    next_offset bigint not null default 0, -- of getUpdates: everything below it is in `updates`
    last_polled_at timestamptz, -- Telegram's last successful response to a poll
    courses bigint[] not null default '{}', -- that the bot serves; empty: all
    star_transactions_offset integer, -- of Telegram's own list of payments; null: it has never made an invoice
    star_transactions_read_at timestamptz, -- when that list was last read to its end
    last_configured_at timestamptz not null default now() -- when it was last seen in an instance's settings
);

-- How much of a bot's allowance is used. The row is locked while messages are claimed: one instance at a time.
create table bot_rate_limits (
    bot text primary key,
    throttled_until timestamptz not null default 'epoch', -- up to here
    blocked_until timestamptz not null default 'epoch' -- rate limited (429); only ever moves later
);

-- The chats of each bot.
create table chats (
    bot text not null,
    chat_id bigint not null,
    is_group boolean not null default false,
    -- When the chat's allowance is full again; so many seconds before that it is spent.
    throttled_until timestamptz not null default 'epoch',
    blocked_until timestamptz not null default 'epoch', -- rate limited (429), or a try failed; only ever moves later
    unreachable_at timestamptz, -- blocked, deactivated, removed: nothing is sent until the person writes
    migrated_to_chat_id bigint, -- a group that became a supergroup
    primary key (bot, chat_id)
) with (fillfactor = 70);

-- The inbox. Rows are kept two days: Telegram repeats nothing for longer than one.
create table updates (
    bot text not null,
    update_id bigint not null,
    chat_id bigint not null, -- within it order is kept; a person's id where there is no chat
    body text not null, -- JSON as Telegram sent it; empty once it is handled
    received_at timestamptz not null default now(),
    claimed_by text,
    claimed_until timestamptz, -- until then nobody else touches the chat
    attempt_count integer not null default 0, -- that failed
    handled_at timestamptz, -- in the transaction of its effects
    failure text, -- why it failed permanently
    primary key (bot, update_id)
) with (fillfactor = 50, autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_cost_delay = 0);
create index updates_waiting on updates (bot, chat_id, update_id) where handled_at is null;
create index updates_by_age on updates using brin (received_at);

-- The send queue: every message, and every edit of one.
create table messages (
    id bigint generated always as identity primary key, -- a chat gets them in this order
    bot text not null,
    key text not null, -- what it is about: 'update/4711/0', 'notice/<id>', …
    chat_id bigint not null,
    priority smallint not null, -- priority: 0 replies, 1 notifications, 2 broadcasts
    body text not null, -- JSON: parameters of sendMessage or editMessageText but for the ids; {} once it is done
    edited_message_id bigint, -- Telegram's id of the message that is changed …
    edited_message_key text, -- … or our key of it, when it may not be sent yet
    resend_if_unconfirmed boolean not null, -- sent again when nobody knows whether it arrived
    state text not null default 'waiting',
    not_before timestamptz not null default now(),
    claimed_by text,
    claimed_until timestamptz, -- by then a call has ended, or its process has
    attempt_count integer not null default 0,
    unconfirmed_at timestamptz, -- nobody knows whether a try arrived: if it was repeated, it may be there twice
    message_id bigint, -- Telegram's
    failure text, -- Telegram's error text
    created_at timestamptz not null default now(),
    done_at timestamptz, -- nothing more will happen to it
    quiet_from timestamptz, -- the recipient's next quiet hours …
    quiet_until timestamptz, -- … in which it waits for their end
    secret_ciphertext bytea, -- the encrypted URL of a sign-in button or QR code; `body` has a placeholder for it
    until timestamptz, -- the same
    -- sent; refused: permanently rejected by Telegram; unsure: see unconfirmed_at; dropped: the chat is gone, or a later
    -- change of the same message came first
    constraint messages_state_known
        check (state in ('waiting', 'sending', 'sent', 'refused', 'unconfirmed', 'dropped')),
    unique (bot, key)
) with (fillfactor = 50, autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_cost_delay = 0);
-- With statistics from a table without pending messages, the planner rates both indexes equally for finding a chat's
-- messages, although the first scans all pending ones. So it serves only queries that filter by `priority`.
create index messages_open on messages (bot, priority, id) where done_at is null and priority >= 0;
create index messages_open_by_chat on messages (bot, chat_id, priority, id) where done_at is null;
create index messages_by_age on messages using brin (created_at);

-- Users who have written to a bot, as Telegram last described them.
create table telegram_users (
    telegram_id bigint primary key,
    first_name text not null default '',
    last_name text not null default '',
    username text not null default '',
    language_code text not null default '',
    language text, -- chosen with /lang before there was an account
    updated_at timestamptz not null default now()
);

-- The active prompt: at most one per chat, the latest.
create table dialogues (
    bot text not null,
    chat_id bigint not null,
    telegram_id bigint not null, -- the user who may answer
    step text not null, -- 'link.email', 'grant.reason', …
    data text not null default '{}', -- JSON: what is known so far
    expires_at timestamptz not null,
    primary key (bot, chat_id)
);

-- Sync requests to stepik-sync and their results. The result may arrive first, if the sync was not requested through a
-- bot or its row is still being written. Rows are kept two days.
create table progress_checks (
    request_id uuid primary key,
    course_id bigint not null,
    outcome text, -- of sync_completed; null: no response yet
    newly_passed_lesson_ids bigint[] not null default '{}', -- lessons
    recorded_at timestamptz not null default now()
);
create index progress_checks_by_age on progress_checks (recorded_at);

-- The message that shows the sync result. One message may wait for several courses, and several messages for one
-- check.
create table progress_check_messages (
    bot text not null,
    key text not null, -- of the message, in `messages`
    request_id uuid not null references progress_checks on delete cascade,
    chat_id bigint not null,
    message_id bigint, -- Telegram's, where a message that was there already waits
    user_id uuid not null,
    lesson_id bigint, -- the student asked because of this one
    primary key (bot, key, request_id)
);
create index progress_check_messages_by_request on progress_check_messages (request_id);
create index progress_check_messages_by_user on progress_check_messages (user_id);
