-- Why: a product's page has pictures, a teacher and answers; buyers read who sells by law, and can ask for their money back.
-- Code before this migration still works: it adds tables, and columns with defaults.

create table product_pages (
    product_id    uuid primary key references products on delete cascade,
    trailer       text not null, -- an https address; empty: none
    teacher       text not null,
    teacher_about text not null, -- Markdown
    questions     text not null  -- a line that ends with "?" is a question; Markdown below it answers
);

create table product_pictures (
    product_id uuid not null references products on delete cascade,
    kind       text not null check (kind in ('cover', 'face')),
    picture_id uuid not null unique, -- new with each upload, so that browsers may keep a picture for ever
    jpeg       bytea not null,
    primary key (product_id, kind)
);

-- Each change is a new row: an order keeps the terms that its buyer saw.
create table seller_terms (
    seller_id       uuid not null references sellers on delete cascade,
    since           timestamptz not null default clock_timestamp(),
    kind            text not null check (kind in ('company', 'sole_proprietor', 'self_employed', 'person')),
    legal_name      text not null,
    tax_number      text not null,
    offer           text not null,     -- these three: Markdown, or one address
    refunds         text not null,
    privacy         text not null,
    refund_days     bigint[] not null, -- ascending; within so many days after payment…
    refund_percents bigint[] not null, -- …so much goes back
    primary key (seller_id, since),
    check (cardinality(refund_days) = cardinality(refund_percents))
);

-- False for sellers from before this migration: they go on selling, and are asked.
alter table sellers add column needs_terms boolean not null default false;

alter table orders add column came_from_lesson bigint;

create table refund_requests (
    order_id uuid primary key references orders on delete cascade,
    reason   text not null,
    asked_at timestamptz not null default now(),
    state    text not null default 'asked' check (state in ('asked', 'granted', 'declined')),
    answer   text not null default '' -- why the seller declined
);

create or replace view v_personal_data as
    select user_id, jsonb_build_object('order', number, 'title', title, 'state', o.state, 'total', total, 'currency', currency,
        'email', email, 'ordered_at', created_at, 'paid_at', paid_at)
        || jsonb_strip_nulls(jsonb_build_object('came_from_lesson', came_from_lesson, 'refund_asked_at', r.asked_at,
            'refund_reason', r.reason, 'refund_answer', r.answer)) as data,
        case when given_by is null then array(select distinct (c->>'course_id')::bigint from jsonb_array_elements(contents) c) end as courses
    from orders o left join refund_requests r using (order_id);
