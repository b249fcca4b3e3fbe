-- The bot admits people who have access to a private channel, and removes those who have lost it. These tables hold
-- what the bot knows about the members, and the sweep compares that with their access.

-- One row for each channel that has a course.
create table channel_invite_links (
    channel_id uuid primary key references channels on delete cascade,
    invite_link text, -- opening it creates a join request, so the link alone admits nobody
    link_due_at timestamptz not null default now(), -- when the link is made, or checked for a revocation
    link_checked_at timestamptz,
    member_count integer, -- Telegram's, with administrators and bots
    count_due_at timestamptz not null default now(),
    sweep_due_at timestamptz not null default now()
) with (fillfactor = 50);

-- channel_rights() as of the last sweep, with each person's longest access. The home page reads this table.
create table channel_entitlements (
    channel_id uuid not null references channels on delete cascade,
    user_id uuid not null,
    access_reason text not null,
    source text not null,
    until timestamptz,
    primary key (user_id, channel_id)
);
create index on channel_entitlements (channel_id);

-- A Telegram account that has asked to join, was seen joining, or has the channel.
create table channel_members (
    channel_id uuid not null references channels on delete cascade,
    telegram_id bigint not null,
    name text not null default '',
    username text not null default '',
    language_code text not null default '',
    -- banned: by a person; ejected: by the bot, whose ban is still to be lifted
    status text not null default 'unknown'
        check (status in ('unknown', 'inside', 'manager', 'left', 'banned', 'ejected')),
    is_managed boolean not null default false, -- removed when access ends: admitted by the bot, or set by the author
    seen_at timestamptz not null default now(), -- Telegram's last update about it
    checked_at timestamptz, -- the last response of getChatMember
    status_stale_since timestamptz, -- `status` may be wrong since then, so getChatMember comes first
    requested_at timestamptz, -- of a request to join that has no response
    joined_by_invite_link boolean not null default false, -- that request
    notified_at timestamptz, -- when it was last notified why a request waits
    has_access boolean not null default false,
    user_id uuid,
    access_reason text,
    source text,
    until timestamptz, -- the account, and its last access
    access_loss_cause text,
    lost_at timestamptz, -- see access_loss_reason()
    is_confirmed_loss boolean not null default false, -- a record or the author confirms the loss
    is_held boolean not null default false, -- the loss waits for the author's approval
    is_being_removed boolean not null default false, -- from the intent to ban until the person is notified
    ban_until timestamptz, -- the end of the bot's ban, by which the bot knows its own
    due_at timestamptz, -- null: nothing to do; during a call, the end of the claim
    claimed_at timestamptz, -- of the call that is in progress
    attempt_count integer not null default 0, -- calls in a row that failed
    primary key (channel_id, telegram_id)
);
create index channel_members_due on channel_members (due_at) where due_at is not null;
create index channel_members_lost on channel_members (channel_id) where is_managed and access_loss_cause is not null;
create index channel_members_banned on channel_members (channel_id) where status = 'banned';
create index on channel_members (user_id);
create index on channel_members (telegram_id);

-- The bans of erased accounts, for a year.
create table retained_bans (
    user_id uuid not null,
    channel_id uuid not null references channels on delete cascade,
    primary key (user_id, channel_id)
);

-- Telegram has answered 429: the bot makes no call about members until then.
create table membership_rate_limits (
    bot text primary key,
    until timestamptz not null
);

-- `step` is a method of Telegram's, or a notification that the caller sends in the same transaction.
create type member_step as (step text, channel_id uuid, bot text, chat_id bigint, telegram_id bigint, claim text,
    ban_until bigint, invite_link text);
