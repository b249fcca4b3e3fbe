-- Payments in Telegram Stars, and the gifts that a bot buys with them.

create table star_invoices (
    payment_id uuid primary key, -- billing's
    link text not null, -- empty: Telegram has rejected it
    refusal text not null, -- Telegram's error text
    cancelled_at timestamptz -- when the payer cancelled its subscription in Telegram
);

-- One invoice may be paid twice, and that of a subscription is paid every 30 days.
create table star_payments (
    charge_id text primary key, -- Telegram's; its refund has the same
    bot text not null,
    telegram_id bigint not null, -- who has paid
    payment_id uuid not null, -- billing's, as the invoice names it
    stars bigint not null,
    paid_at timestamptz not null,
    requested_by uuid, -- the last request for a refund that Telegram has answered
    refusal text not null default '', -- what it said
    returned_at timestamptz,
    renewal_stopped_at timestamptz -- when we cancelled the subscription that began with this charge
);
create index star_payments_by_payment on star_payments (payment_id);
create index star_payments_by_time on star_payments (bot, paid_at);
create index star_payments_by_payer on star_payments (telegram_id);

-- The last reading of a bot's catalogue and balance. A failed read is null.
create table gift_lists (
    bot text primary key,
    gifts jsonb,
    balance bigint,
    read_at timestamptz not null -- when the reading began
);

-- How far gifts were looked for in a bot's list of transactions. Payments have their own cursor, bots.star_transactions_offset. The
-- row is locked while a call is begun or settled.
create table gift_cursors (
    bot_id bigint primary key, -- Telegram's
    transactions_offset integer not null
);

-- sendGift has no idempotency key, so each call is committed first, and an unknown outcome is settled from the list of
-- transactions.
create table gift_calls (
    purchase_id uuid primary key, -- rewards'
    bot text not null,
    user_id uuid, -- the receiver; null: a channel, or the account is gone
    channel text,
    gift_id text not null,
    stars bigint not null check (stars > 0), -- the expected price, then the price in the transaction
    message text not null, -- emptied once Telegram has answered
    state text not null default 'waiting'
        check (state in ('waiting', 'requested', 'unknown', 'done', 'refused', 'not_completed')),
    reason text not null default '', -- events::gift_reason
    detail text not null default '', -- Telegram's error text, or the network's
    queued_at timestamptz not null default now(),
    not_before timestamptz not null default now(),
    bot_id bigint, -- Telegram's id of the bot that called
    chat_id bigint, -- Telegram's id of the receiver, while a transaction is awaited
    requested_at timestamptz, -- committed before the call
    settled_at timestamptz,
    transaction_id text,
    unique (bot_id, transaction_id)
);
create unique index gift_calls_one_at_a_time on gift_calls (bot) where state = 'requested';
-- Two such calls could not be distinguished in the list of transactions.
create unique index gift_calls_one_unsettled on gift_calls (bot, chat_id, gift_id) where state in ('requested', 'unknown');
create index gift_calls_open on gift_calls (bot, queued_at) where settled_at is null;
create index gift_calls_awaiting on gift_calls (bot, chat_id) where chat_id is not null;
create index gift_calls_by_time on gift_calls (bot, requested_at);
create index gift_calls_by_user on gift_calls (user_id) where user_id is not null;

-- Gifts in a bot's transactions that belong to no call: a restored backup has lost their calls.
create table unmatched_gifts (
    bot_id bigint not null,
    transaction_id text not null,
    chat_id bigint not null,
    gift_id text not null,
    stars bigint not null,
    found_at timestamptz not null default now(),
    primary key (bot_id, transaction_id)
);

-- A gift's still image and its animation, checked. `content` is null if the file was rejected.
create table gift_stickers (
    gift_id text not null,
    kind text not null check (kind in ('thumbnail', 'animation')),
    content_type text,
    content bytea check (length(content) <= 1048576),
    sha256 text generated always as (encode(sha256(content), 'hex')) stored,
    fetched_at timestamptz not null default now(),
    primary key (gift_id, kind)
);
