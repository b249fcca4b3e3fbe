-- Orders, and the entitlements and goods that they give.
--
-- The planner inlines unowned_contents() and is_repeat_purchase(). Keep each a single select in `language sql`, neither
-- volatile nor strict.

-- What was agreed when the buyer ordered: a changed price, product or code never touches it.
create table orders (
    order_id uuid primary key,
    number bigint not null, -- the order number shown to users
    seller_id uuid not null references sellers,
    product_id uuid not null references products,
    user_id uuid not null, -- a pseudonym, once the account is deleted
    email text not null, -- for receipts; empty: erased
    title text not null,
    term text not null,
    days int,
    until timestamptz,
    contents jsonb not null, -- [{"course_id": …, "module_id": …}, …], without what is null
    currency text not null,
    full_price bigint not null check (full_price >= 0),
    total bigint not null check (total between 0 and full_price),
    code_id uuid references promo_codes,
    reserves_promo_code boolean not null default false, -- counted in codes.redemption_count
    granted_free_by text, -- who granted it for free; null: it was sold
    state text not null default 'open' check (state in ('open', 'paid', 'expired', 'cancelled', 'refunded')),
    created_at timestamptz not null default now(),
    expires_at timestamptz not null,
    paid_at timestamptz,
    begins_at timestamptz, -- the start of access
    ends_at timestamptz, -- null: never
    is_expiry_reminder_sent boolean not null default false, -- the expiry reminder was sent
    -- with progress_gated_course_ids: what product_unlock_mode() said when the order was placed
    unlock_mode text not null default 'no_videos' check (unlock_mode in ('no_videos', 'immediate', 'on_progress', 'mixed')),
    progress_gated_course_ids bigint[] not null default '{}',
    ordinal bigint generated always as identity unique, -- across all sellers: the ledger check iterates by it
    billing_cycle_anchor timestamptz, -- when the first of these months began; null: at begins_at
    months int, -- from then to ends_at; null: those of its own term
    source_lesson_id bigint,
    marketing_consent_text text, -- the label of the consent checkbox; null: no consent
    quantity int not null default 1 check (quantity between 1 and 10),
    returned int not null default 0, -- items that were refunded one by one
    tracking_tag text not null default '', -- the ?from= tag; empty: none
    holds_seats boolean not null default false, -- its payment window is never extended
    has_released_seat boolean not null default false, -- paid, but the term has ended or the student is gone
    -- The amount that the seller kept from items refunded under the refund schedule. The other items get no share of
    -- it.
    withheld_amount bigint not null default 0 check (withheld_amount >= 0),
    is_test boolean not null default false, -- paid with test money, or last sent to a test account
    mailbox_id uuid, -- the buyer's at the time, so that a change of address resets no limit; null: erased
    network text, -- an HMAC, kept for a day if the order holds seats; null: unknown
    renewal_consent text, -- the terms of automatic renewal to which the buyer agreed; null: none
    -- Set when a subscription begins with this order, or creates it. The dates of a later period are set in advance.
    subscription_id uuid,
    period int,
    grace_until timestamptz, -- access lasts beyond ends_at, while a subscription is to continue it
    has_separate_email boolean not null default false, -- `email` was not the account's; see receipt_email()
    terms_version text not null default '', -- as terms_version() had it; a renewal keeps it unless the contents grow
    check (reserves_promo_code <= (code_id is not null)),
    constraint orders_returned_check check (returned between 0 and quantity)
);
create index orders_by_user on orders (user_id, created_at desc);
create index orders_by_mailbox on orders (mailbox_id, created_at desc);
create index orders_with_network on orders (seller_id) where network is not null;
create index orders_to_expire on orders (expires_at) where state = 'open';
create index orders_to_remind_of on orders (ends_at)
    where state = 'paid' and term in ('month', 'year') and not is_expiry_reminder_sent;
create index orders_with_code on orders (code_id, user_id) where reserves_promo_code;
create index orders_with_modules on orders using gin (contents jsonb_path_ops) where contents @? '$[*].module_id';
create index orders_of_nobody on orders (created_at) where email = '';
-- For counting a seller's gifts of a day.
create index orders_given on orders (seller_id, created_at) where granted_free_by is not null;
create unique index orders_by_seller on orders (seller_id, number desc);
create index orders_with_consent on orders (user_id) where marketing_consent_text is not null;
create index orders_by_payment on orders (paid_at) where paid_at is not null;
create index orders_with_seats on orders (product_id) include (user_id, state, unlock_mode, quantity, returned)
    where state in ('open', 'paid') and not has_released_seat;
create index orders_to_release_seat on orders (ends_at)
    where state = 'paid' and ends_at is not null and not has_released_seat;
create unique index orders_by_period on orders (subscription_id, period) where subscription_id is not null;
create index orders_by_source on orders (seller_id, tracking_tag) where tracking_tag <> '';

create table entitlements (
    order_id uuid not null references orders,
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint, -- null: the whole course
    module_id bigint, -- the lesson is there because its module was bought
    since timestamptz not null,
    until timestamptz,
    -- Null: by passing if it began after the course was paywalled.
    follows_unlock_rules boolean,
    unique nulls not distinct (order_id, course_id, lesson_id)
);
create index entitlements_by_user on entitlements (user_id);

-- The response to a gift reveals whether an address has an account, so an author gets only a few a day.
create table gift_lookups (
    requested_by text not null, -- as the audit log has it
    requested_at timestamptz not null default now()
);
create index gift_lookups_by_asker on gift_lookups (requested_by, requested_at);

-- The goods in orders.contents, which never changes. An index can't find orders by an item inside that JSON.
create table order_goods (
    order_id uuid not null references orders on delete cascade,
    item_id uuid not null,
    course_id bigint not null,
    primary key (order_id, item_id)
);
create index order_goods_by_item on order_goods (item_id);

-- The courses of each order that is no gift. An index can't list the people of a course from orders.contents.
create table order_courses (
    order_id uuid not null references orders on delete cascade,
    course_id bigint not null,
    user_id uuid not null,
    primary key (order_id, course_id)
);
create index order_courses_by_course on order_courses (course_id, user_id);
create index order_courses_by_user on order_courses (user_id, course_id);

-- Which erased account placed an order that a limit counts. Rows are kept for a year; other orders are anonymous at once.
create table retained_orders (
    order_id uuid primary key references orders on delete cascade,
    user_id uuid not null
);
create index retained_orders_by_user on retained_orders (user_id);
