-- Sellers, their courses, their legal terms and their notification settings.

create table sellers (
    seller_id uuid primary key,
    name text not null, -- as buyers read it
    contact text not null default '', -- the support contact for buyers
    created_at timestamptz not null default now(),
    -- False: the seller may sell without terms, and is only asked for them.
    needs_terms boolean not null default false
);

-- A course has one seller, whose staff are those who may edit all of the seller's courses.
create table seller_courses (
    course_id bigint primary key,
    seller_id uuid not null references sellers,
    purchase_required_since timestamptz, -- students who joined later must buy; null: no purchase is required
    free_lessons bigint[] not null default '{}', -- open to everybody, even in a paywalled course
    added_at timestamptz not null default now() -- see v_seller_courses
);
create index seller_courses_by_seller on seller_courses (seller_id);

-- A seller's staff are notified of orders at once, once a day, or not at all.
create table sale_notification_settings (
    seller_id uuid not null references sellers,
    user_id uuid not null,
    frequency text not null check (frequency in ('each', 'daily')), -- no row: not at all
    notified_until timestamptz not null default now(), -- for the digest: orders paid before this have been reported
    primary key (seller_id, user_id)
);

-- Each change is a new row: an order keeps the terms that its buyer saw.
create table seller_terms (
    seller_id uuid not null references sellers on delete cascade,
    since timestamptz not null default clock_timestamp(),
    kind text not null check (kind in ('company', 'sole_proprietor', 'self_employed', 'person')),
    legal_name text not null,
    tax_number text not null,
    offer text not null, -- these three: Markdown, or one URL
    refunds text not null,
    privacy text not null,
    refund_tier_days bigint[] not null, -- ascending; within so many days after payment…
    refund_tier_percents bigint[] not null, -- …this percentage is refunded
    primary key (seller_id, since),
    check (cardinality(refund_tier_days) = cardinality(refund_tier_percents))
);
