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
    for_buyers_since timestamptz, -- students who joined later must buy; null: no purchase is required
    free_lessons bigint[] not null default '{}' -- open to everybody, even in a paywalled course
);
create index seller_courses_by_seller on seller_courses (seller_id);

-- A seller's staff are notified of orders at once, once a day, or not at all.
create table sale_notices (
    seller_id uuid not null references sellers,
    user_id uuid not null,
    how text not null check (how in ('each', 'daily')), -- no row: not at all
    told_until timestamptz not null default now(), -- for `daily`: orders paid before this have been reported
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
    refund_days bigint[] not null, -- ascending; within so many days after payment…
    refund_percents bigint[] not null, -- …this percentage is refunded
    primary key (seller_id, since),
    check (cardinality(refund_days) = cardinality(refund_percents))
);

create view v_reserved_courses as
    select course_id, for_buyers_since as since, '/shop?course=' || course_id as path, free_lessons
    from seller_courses where for_buyers_since is not null;

-- Whether the person is an admin or, in each course of the seller, an author or a member with all of `needed`.
create function can_manage_shop(person uuid, seller uuid, needed text[]) returns boolean language sql stable as $$
    select not exists (select from billing.seller_courses c where c.seller_id = seller
        and not exists (select from accounts.v_roles r where r.user_id = person
            and (r.role = 'admin' or (r.role = 'author' and r.course_id = c.course_id)))
        and not exists (select from accounts.v_team_members m
            where m.user_id = person and m.course_id = c.course_id and m.rights @> needed)) $$;

-- The footer of every page links to the seller's terms.
create view v_sellers_with_terms as
    select distinct seller_id, '/shops/' || seller_id || '/terms' as path from seller_terms;

create view v_seller_names as select course_id, name from seller_courses join sellers using (seller_id);

create view v_seller_courses as select course_id, seller_id from seller_courses;
