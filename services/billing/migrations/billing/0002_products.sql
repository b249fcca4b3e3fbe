-- Products, prices and promo codes, and the goods that other slices offer for sale. Amounts are integers in the
-- currency's minor unit (domain/money.hpp).
--
-- The planner inlines entitlements_in(). Keep it a single select in `language sql`, neither volatile nor strict.

create table products (
    product_id uuid primary key,
    seller_id uuid not null references sellers,
    title text not null,
    description text not null default '',
    term text not null check (term in ('forever', 'days', 'until', 'month', 'year')),
    days int check (days between 1 and 3650),
    until timestamptz,
    state text not null default 'draft' check (state in ('draft', 'on_sale', 'withdrawn')),
    created_at timestamptz not null default now(),
    -- Counts only in paywalled courses.
    on_progress boolean not null default true,
    max_per_order integer, -- null: ten
    max_per_person integer, -- null: no limit
    capacity int check (capacity between 0 and 10000), -- null: unlimited
    shares_capacity_with uuid references products on delete set null, -- also takes that product's seats
    -- stock_id is random: sellers choose product ids, and could choose the id of somebody else's stock.
    stock_id uuid not null unique default gen_random_uuid(),
    listing_module text, -- the slice; null: the seller keeps this product
    listing_path text,
    listing_title text, -- of the page at listing_path
    staff_path text, -- where the listing is edited
    event_starts_at timestamptz,
    is_in_person boolean not null default false,
    time_zone text, -- of event_starts_at
    is_restricted boolean not null default false,
    allows_custom_amount boolean not null default false, -- the buyer chooses the amount, as for a tip
    check ((term = 'days') = (days is not null)),
    check ((term = 'until') = (until is not null)),
    constraint open_amounts_are_listed check (not allows_custom_amount or listing_module is not null)
);
create index products_by_seller on products (seller_id);
create index products_that_share on products (shares_capacity_with) where shares_capacity_with is not null;

-- What a product unlocks: a course, or some of its modules or lessons.
create table product_contents (
    product_id uuid not null references products on delete cascade,
    course_id bigint not null,
    module_id bigint,
    lesson_id bigint,
    item_id uuid, -- an item of v_goods, instead of lessons
    check (module_id is null or lesson_id is null),
    constraint goods_open_no_lessons check (item_id is null or (module_id is null and lesson_id is null)),
    constraint contents_once unique nulls not distinct (product_id, course_id, module_id, lesson_id, item_id)
);
create index product_contents_by_course on product_contents (course_id);

create table prices (
    product_id uuid not null references products on delete cascade,
    currency text not null,
    amount bigint not null,
    primary key (product_id, currency),
    constraint prices_amount_check check (amount >= 0)
);

create table promo_codes (
    code_id uuid primary key,
    seller_id uuid not null references sellers,
    code text not null, -- in capitals
    percent int check (percent between 1 and 100),
    amount bigint check (amount > 0),
    currency text,
    product_id uuid references products, -- null: for all of the seller's products
    max_redemptions int check (max_redemptions > 0), -- null: unlimited
    max_per_person int not null default 1 check (max_per_person > 0),
    until timestamptz,
    redemption_count int not null default 0 check (redemption_count >= 0), -- by orders that are open or paid
    is_enabled boolean not null default true,
    created_at timestamptz not null default now(),
    unique (seller_id, code),
    check ((percent is null) <> (amount is null)),
    check ((amount is null) = (currency is null)),
    constraint promo_codes_sold_out check (redemption_count <= max_redemptions)
);

-- Sellers see how many visitors of a product bought it. The rows identify nobody.
create table product_views (
    product_id uuid not null references products on delete cascade,
    day date not null, -- in UTC
    views int not null default 1,
    primary key (product_id, day)
);

-- Limits the guessing of promo codes, across all instances.
create table promo_code_attempts (
    user_id uuid primary key,
    failed_count int not null, -- invalid codes within the hour; a code being checked counts until it proves valid
    since timestamptz not null default now()
);

create table product_pages (
    product_id uuid primary key references products on delete cascade,
    trailer text not null, -- an https URL; empty: none
    teacher text not null,
    teacher_bio text not null, -- Markdown
    questions text not null -- a line that ends with "?" is a question; Markdown below it answers
);

create table product_pictures (
    product_id uuid not null references products on delete cascade,
    kind text not null check (kind in ('cover', 'face')),
    picture_id uuid not null unique, -- new with each upload, so that browsers may keep an image forever
    jpeg bytea not null,
    primary key (product_id, kind)
);
