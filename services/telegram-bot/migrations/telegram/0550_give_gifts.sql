-- Why: a bot buys gifts with its Stars. Telegram's sendGift has no idempotency key, so each call is a row that is
-- committed first, and an unknown outcome is settled from the list of transactions.
-- Code before this migration still works: it adds tables and views.

-- The last reading of a bot's catalogue and balance. A failed read is null.
create table gift_lists (
    bot     text primary key,
    gifts   jsonb,
    balance bigint,
    read_at timestamptz not null -- when the reading began
);

-- How far gifts were looked for in a bot's list of transactions. bots.stars_read can't serve: the previous version moves
-- that cursor past gifts. The row is locked while a call is begun or settled.
create table gift_cursors (
    bot_id bigint primary key, -- Telegram's
    passed integer not null
);

create table gift_calls (
    purchase_id    uuid primary key,                 -- rewards'
    bot            text not null,
    user_id        uuid,                             -- the receiver; null: a channel, or the account is gone
    channel        text,
    gift_id        text not null,
    stars          bigint not null check (stars > 0), -- the expected price, then the price in the transaction
    message        text not null,                    -- emptied once Telegram has answered
    state          text not null default 'waiting'
        check (state in ('waiting', 'asked', 'unknown', 'done', 'refused', 'not_done')),
    reason         text not null default '',         -- events::gift_reason
    detail         text not null default '',         -- Telegram's words, or the network's
    wanted_at      timestamptz not null default now(),
    not_before     timestamptz not null default now(),
    bot_id         bigint,                           -- Telegram's id of the bot that called
    chat_id        bigint,                           -- Telegram's id of the receiver, while a transaction is awaited
    asked_at       timestamptz,                      -- committed before the call
    settled_at     timestamptz,
    transaction_id text,
    unique (bot_id, transaction_id)
);
create unique index gift_calls_one_at_a_time on gift_calls (bot) where state = 'asked';
-- Two such calls could not be told apart in the list of transactions.
create unique index gift_calls_one_unsettled on gift_calls (bot, chat_id, gift_id) where state in ('asked', 'unknown');
create index gift_calls_open on gift_calls (bot, wanted_at) where settled_at is null;
create index gift_calls_awaiting on gift_calls (bot, chat_id) where chat_id is not null;
create index gift_calls_by_time on gift_calls (bot, asked_at);
create index gift_calls_by_user on gift_calls (user_id) where user_id is not null;

-- Gifts in a bot's transactions that belong to no call: a restored backup has lost their calls.
create table stray_gifts (
    bot_id         bigint not null,
    transaction_id text not null,
    chat_id        bigint not null,
    gift_id        text not null,
    stars          bigint not null,
    found_at       timestamptz not null default now(),
    primary key (bot_id, transaction_id)
);

-- A gift's still picture and its animation, checked. `content` is null if the file was refused.
create table gift_stickers (
    gift_id      text not null,
    kind         text not null check (kind in ('thumbnail', 'animation')),
    content_type text,
    content      bytea check (length(content) <= 1048576),
    sha256       text generated always as (encode(sha256(content), 'hex')) stored,
    fetched_at   timestamptz not null default now(),
    primary key (gift_id, kind)
);

-- `gifts`: [{"gift_id": "5170145012310081615", "stars": 15, "emoji": "💝"}, …] in Telegram's order; a limited gift also
-- has "remaining" and "total". `gifts` and `balance` are null if the read failed or is older than five minutes.
-- The balance allows for gifts that were done since the reading.
-- A bot belongs to the people who are authors of every course in v_bots.courses (empty: of all courses).
create view v_gift_lists as
    select l.bot, case when l.read_at > now() - interval '5 minutes' then l.gifts end as gifts,
        case when l.read_at > now() - interval '5 minutes' then l.balance - (
            select coalesce(sum(c.stars), 0)::bigint from gift_calls c
            where c.bot = l.bot and c.state = 'done' and c.settled_at > l.read_at
                and c.asked_at > l.read_at - interval '1 minute') end as balance,
        l.read_at
    from gift_lists l;

-- waiting → asked → done, refused, or unknown → done, not_done. After a 429 or a call that was not sent, asked → waiting.
-- not_done → done happens only if Telegram pays later than it promises. `stars` of a done call is what was paid.
create view v_gift_calls as
    select purchase_id, bot, gift_id, stars, state, reason, detail, wanted_at, asked_at, settled_at from gift_calls;

-- `content` is image/webp, image/jpeg or image/png for a thumbnail, and unpacked Lottie (application/json) for an
-- animation. `sha256` (hex) names it in addresses.
create view v_gift_stickers as
    select gift_id, kind, sha256, content_type, content from gift_stickers where content is not null;

-- The people whom a bot has met, so that it can send them a gift. Join accounts.v_students by telegram_id.
create view v_met_people as select bot, chat_id as telegram_id from chats where not is_group and gone_at is null;

create or replace view v_personal_data as
    select user_id, jsonb_build_object('letter', subject, 'course_id', course_id, 'written_at', started_at,
        'outcome', outcome) as data, null::bigint[] as courses
    from v_broadcast_recipients
    union all
    select user_id, jsonb_build_object('gift_in_telegram', gift_id, 'wanted_at', wanted_at, 'outcome', state), null
    from gift_calls where user_id is not null;

-- An unknown outcome is settled after 15 minutes at the latest, unless the list of transactions can't be read.
create or replace view v_faults as
    select 'letters' as kind, null as course_id, null as user_id, min(created_at) as since, count(*) as n, null as people,
           max(problem) as detail, null as reasons
    from mail_queue where state = 'waiting' and problem <> '' having count(*) > 0
    union all
    select 'gifts_unknown', null, null, min(asked_at), count(*), null, null, null
    from gift_calls where state = 'unknown' and asked_at < now() - interval '20 minutes' having count(*) > 0;
