-- An author shows a product below the player, and viewers send tips.

-- Each time that a product was shown. Title and price of the card are read from billing, so that they follow changes.
create table offers (
    offer_id bigint generated always as identity primary key,
    show_id uuid not null references streams on delete cascade,
    product_id uuid not null,
    title text not null, -- when it was shown
    shown_at timestamptz not null default now(),
    hidden_at timestamptz, -- null: the card is below the video now
    code_id uuid, -- billing's promo code that the card applies
    -- These are set if the code is a new one, which billing creates.
    code text,
    percent integer,
    minutes integer,
    until timestamptz,
    requested_by text,
    check (num_nonnulls(code, percent, minutes, until, requested_by) in (0, 5))
);
create index offers_by_show on offers (show_id, shown_at);
create index offers_by_deadline on offers (until);
create unique index one_offer_at_a_time on offers (show_id) where hidden_at is null;

-- The item that billing sells as tips for a show. The row copies what billing's views need of the show: they are read
-- with every order of a ticket, and billing may not read box-office's views.
create table tip_items (
    show_id uuid primary key,
    item_id uuid not null unique default gen_random_uuid(), -- not the show's id, which a caller chooses
    is_enabled boolean not null default true, -- the author's switch
    course_id bigint not null,
    title text not null,
    show_title text not null,
    is_cancelled boolean not null,
    sells_until timestamptz not null
);
create index tip_items_by_end on tip_items (sells_until);

-- Tip messages, saved before checkout. An order uses the buyer's latest message before it.
create table tip_messages (
    show_id uuid not null references tip_items on delete cascade,
    user_id uuid not null,
    written_at timestamptz not null default now(),
    comment text not null,
    is_anonymous boolean not null
);
create index tip_messages_by_user on tip_messages (user_id, show_id, written_at);

-- Paid tips that have been posted to the chat.
create table announced_tips (
    order_id uuid primary key,
    show_id uuid not null references tip_items on delete cascade
);
