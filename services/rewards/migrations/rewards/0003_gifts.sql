-- An author thanks students with gifts in Telegram, manually or by a rule, within a budget.

-- A transaction that spends Stars locks the bot's row first. The other columns are the last plan, for Today.
create table gift_bots (
    bot text primary key, -- its name in telegram.v_bots
    courses bigint[] not null default '{}', -- the Stars belong to the authors of all of these
    pending_certificate_gift_prices bigint[] not null default '{}', -- the prices of the gifts that wait for the author's approval
    pending_new_gift_prices bigint[] not null default '{}',
    approval_pending_since timestamptz
);

-- A row for each change of a gift in a bot's catalog. No row changes.
create table gift_catalog_changes (
    change_id bigint generated always as identity primary key,
    bot text not null references gift_bots,
    gift_id text not null,
    seen_at timestamptz not null default now(),
    is_listed boolean not null, -- false: the gift has left the catalog
    is_new boolean not null, -- the bot has never seen this id; false for the bot's first catalog
    emoji text not null,
    stars bigint not null,
    remaining bigint, -- null: unlimited
    total bigint
);
create index gift_catalog_changes_by_gift on gift_catalog_changes (bot, gift_id, change_id);

create table gift_watchers (
    bot text not null references gift_bots,
    user_id uuid not null, -- is notified of new gifts
    primary key (bot, user_id)
);

-- Students who have been asked to open the bot, so that it can send them a gift.
create table gift_invitations (
    bot text not null references gift_bots,
    user_id uuid not null,
    primary key (user_id, bot)
);

-- domain/gifts/rule.hpp explains the columns.
create table gift_rules (
    rule_id uuid primary key,
    bot text not null references gift_bots,
    occasion text not null check (occasion in ('certificate', 'new_gift')),
    course_id bigint,
    gift_id text,
    min_price_stars bigint,
    max_price_stars bigint,
    min_supply bigint,
    max_supply bigint,
    channel text check (channel is not null or occasion = 'certificate'),
    text text not null,
    max_stars_per_day bigint,
    max_gifts_per_person bigint,
    max_total_stars bigint,
    requires_approval boolean not null default true,
    since timestamptz not null default now(),
    version integer not null default 1,
    stop_reason text,
    author_id uuid, -- who changed the rule last, and gets its notifications
    updated_at timestamptz not null default now(), -- rejections in a row are counted from here
    low_balance_since timestamptz, -- the author has been notified that the Stars run out
    check (requires_approval or (max_stars_per_day, max_total_stars, author_id) is not null)
);

create table gift_purchases (
    purchase_id uuid primary key,
    bot text not null references gift_bots,
    rule_id uuid references gift_rules on delete set null, -- null: a manual gift
    -- The occasion: this person has finished these courses, or this gift is new.
    user_id uuid, -- null also once the account was deleted
    erased_user_id uuid, -- that account, for a year: the gift counts for the person's next account
    courses bigint[] not null, -- sorted; empty for a new gift
    new_gift_id text,
    triggered_at timestamptz not null,
    channel text, -- the recipient; null: the person
    blocks_repeat_gift boolean not null default true, -- false after a failure that allows another attempt
    gift_id text not null,
    emoji text not null,
    stars bigint not null,
    state text not null check (state in ('requested', 'unknown', 'done', 'refused', 'not_completed', 'skipped')),
    reason text, -- domain/gifts/skip_reasons.hpp
    detail text not null default '', -- Telegram's error message
    requested_at timestamptz not null default now(),
    answered_at timestamptz
);
create unique index gift_purchases_once on gift_purchases (user_id, courses, new_gift_id, channel) nulls not distinct
    where blocks_repeat_gift and (user_id is not null or new_gift_id is not null);
create index gift_purchases_by_bot on gift_purchases (bot, purchase_id);
create index gift_purchases_by_user on gift_purchases (user_id);
create index gift_purchases_by_person on gift_purchases (coalesce(user_id, erased_user_id));
create index gift_purchases_by_occasion on gift_purchases (triggered_at);
create index gift_purchases_by_rule on gift_purchases (rule_id, answered_at);
