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
    code_id uuid references codes,
    holds_use boolean not null default false, -- counted in codes.taken
    given_by text, -- who granted it for free; null: it was sold
    state text not null default 'open' check (state in ('open', 'paid', 'expired', 'cancelled', 'refunded')),
    created_at timestamptz not null default now(),
    expires_at timestamptz not null,
    paid_at timestamptz,
    begins_at timestamptz, -- the start of access
    ends_at timestamptz, -- null: never
    reminded boolean not null default false, -- the expiry reminder was sent
    -- with by_passing_in: what product_unlock_mode() said when the order was placed
    opens text not null default 'no_videos' check (opens in ('no_videos', 'at_once', 'by_passing', 'mixed')),
    by_passing_in bigint[] not null default '{}',
    ordinal bigint generated always as identity unique, -- across all sellers: the ledger check iterates by it
    counted_from timestamptz, -- when the first of these months began; null: at begins_at
    months int, -- from then to ends_at; null: those of its own term
    came_from_lesson bigint,
    offers_consent text, -- the label of the consent checkbox; null: no consent
    quantity int not null default 1 check (quantity between 1 and 10),
    returned int not null default 0, -- items that were refunded one by one
    came_by text not null default '', -- the ?from= tag; empty: none
    holds_places boolean not null default false, -- its payment window is never extended
    has_left_place boolean not null default false, -- paid, but the term has ended or the student is gone
    -- The amount that the seller kept from items refunded under the refund schedule. The other items get no share of
    -- it.
    withheld bigint not null default 0 check (withheld >= 0),
    is_test boolean not null default false, -- paid with test money, or last sent to a test account
    mailbox_id uuid, -- the buyer's at the time, so that a change of address resets no limit; null: erased
    network text, -- an HMAC, kept for a day if the order holds seats; null: unknown
    renewal_consent text, -- the terms of automatic renewal to which the buyer agreed; null: none
    -- Set when a subscription begins with this order, or creates it. The dates of a later period are set in advance.
    subscription_id uuid,
    period int,
    grace_until timestamptz, -- access lasts beyond ends_at, while the next period's payment is awaited
    check (holds_use <= (code_id is not null)),
    constraint orders_returned_check check (returned between 0 and quantity)
);
create index orders_by_user on orders (user_id, created_at desc);
create index orders_by_mailbox on orders (mailbox_id, created_at desc);
create index orders_with_network on orders (seller_id) where network is not null;
create index orders_to_expire on orders (expires_at) where state = 'open';
create index orders_to_remind_of on orders (ends_at)
    where state = 'paid' and term in ('month', 'year') and not reminded;
create index orders_with_code on orders (code_id, user_id) where holds_use;
create index orders_with_modules on orders using gin (contents jsonb_path_ops) where contents @? '$[*].module_id';
create index orders_of_nobody on orders (created_at) where email = '';
-- For counting a seller's gifts of a day.
create index orders_given on orders (seller_id, created_at) where given_by is not null;
create unique index orders_by_seller on orders (seller_id, number desc);
create index orders_with_consent on orders (user_id) where offers_consent is not null;
create index orders_by_payment on orders (paid_at) where paid_at is not null;
create index orders_with_places on orders (product_id) include (user_id, state, opens, quantity, returned)
    where state in ('open', 'paid') and not has_left_place;
create index orders_to_leave_place on orders (ends_at)
    where state = 'paid' and ends_at is not null and not has_left_place;
create unique index orders_by_period on orders (subscription_id, period) where subscription_id is not null;
create index orders_by_source on orders (seller_id, came_by) where came_by <> '';

create table entitlements (
    order_id uuid not null references orders,
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint, -- null: the whole course
    module_id bigint, -- the lesson is there because its module was bought
    since timestamptz not null,
    until timestamptz,
    -- Null: by passing if it began after the course was paywalled.
    by_rule boolean,
    unique nulls not distinct (order_id, course_id, lesson_id)
);
create index entitlements_by_user on entitlements (user_id);

-- The response to a gift reveals whether an address has an account, so an author gets only a few a day.
create table gift_lookups (
    asked_by text not null, -- as the audit log has it
    asked_at timestamptz not null default now()
);
create index gift_lookups_by_asker on gift_lookups (asked_by, asked_at);

-- The goods in orders.contents, which never changes. An index can't find orders by an item inside that JSON.
create table order_goods (
    order_id uuid not null references orders on delete cascade,
    item_id uuid not null,
    course_id bigint not null,
    primary key (order_id, item_id)
);
create index order_goods_by_item on order_goods (item_id);

-- A purchase made before the course was paywalled unlocks immediately, as it was sold.
create view v_entitlements as
    select e.user_id, e.course_id, e.lesson_id, e.since, e.until, e.order_id::text as source, 'bought' as cause,
           coalesce(e.by_rule, e.since >= c.for_buyers_since, false) as by_rule
    from entitlements e left join seller_courses c using (course_id);

-- Purchased goods by buyer. A refund removes the row.
-- The buyer has `quantity - returned` items, at least one: refunding the last item removes the row.
create view v_bought_goods as
    select o.order_id, o.user_id, g.item_id, g.course_id, o.begins_at as since,
        coalesce(o.grace_until, o.ends_at) as until, o.quantity, o.returned
    from orders o join order_goods g using (order_id) where o.state = 'paid';

-- Whether the item, until `wanted_until` (null: forever), would give the buyer nothing. Goods with a term are owned as
-- lessons are. In plpgsql, so that orders of lessons plan none of this.
create function has_item(buyer uuid, item uuid, wanted_until timestamptz) returns boolean language plpgsql stable as $$
begin
    return exists (select from billing.v_goods_standings s where s.user_id = buyer and s.item_id = item and s.is_had)
        or exists (select from billing.v_bought_goods b join billing.v_goods_terms t using (item_id)
            where b.user_id = buyer and b.item_id = item and coalesce(t.is_once,
                b.returned < b.quantity and coalesce(b.until, 'infinity') >= coalesce(wanted_until, 'infinity')));
end $$;

-- The contents that the buyer does not already own until `wanted_until` (null: forever). Access that unlocks by
-- passing does not count as immediate access.
create function unowned_contents(buyer uuid, contents jsonb, wanted_until timestamptz, by_passing_in bigint[])
returns table (course_id bigint) language sql stable as $$
    select c.course_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    where case when c.item_id is not null then not billing.has_item(buyer, c.item_id, wanted_until)
        else not exists (select from billing.entitlements e where e.user_id = buyer
            and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(wanted_until, 'infinity')
            and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id)
            and (e.by_rule is not true or c.course_id = any (by_passing_in))) end $$;

-- Whether the newer order is for the same as the older. A seller may have added lessons to the product meanwhile.
create function is_repeat_purchase(newer orders, older orders) returns boolean language sql immutable as $$
    select newer.contents = older.contents
        or newer.product_id = older.product_id and newer.contents @> older.contents $$;

-- An order keeps the unlock mode that its product had when the order was placed. A renewal brings its own.
create function copy_unlock_mode() returns trigger language plpgsql as $$
begin
    select opens, by_passing_in into new.opens, new.by_passing_in from billing.product_unlock_mode(new.product_id);
    return new;
end $$;
create trigger copy_unlock_mode before insert on orders for each row when (new.period is null)
    execute function copy_unlock_mode();

-- Each seller has their own sequence of order numbers. A seller's new orders wait for each other from here to their
-- COMMIT, so that no number is skipped.
create function set_order_number() returns trigger language plpgsql set enable_seqscan = off set enable_sort = off as $$
begin
    perform pg_advisory_xact_lock(hashtextextended('billing.order_number/' || new.seller_id, 0));
    -- A plan for max() that was made in an empty shop would read all of the seller's orders.
    new.number := 1 + coalesce((select number from billing.orders where seller_id = new.seller_id order by number desc limit 1), 0);
    return new;
end $$;
create trigger set_order_number before insert on orders for each row execute function set_order_number();

-- Months count from the first day, in the buyer's calendar. Adding a month to the last end would keep a buyer of 31
-- January on the 28th forever. A zone that this server does not know counts as UTC: a payment must not fail for it.
create function months_later(since timestamptz, months int, zone text) returns timestamptz
language plpgsql stable as $$
begin
    return ((since at time zone coalesce(zone, 'UTC')) + make_interval(months => months)) at time zone coalesce(zone, 'UTC');
exception when invalid_parameter_value then
    return ((since at time zone 'UTC') + make_interval(months => months)) at time zone 'UTC';
end $$;

create function insert_order_goods() returns trigger language plpgsql as $$
begin
    insert into billing.order_goods select new.order_id, c.item_id, c.course_id
    from jsonb_to_recordset(new.contents) as c(item_id uuid, course_id bigint) where c.item_id is not null
    on conflict do nothing;
    return null;
end $$;
create trigger insert_order_goods after insert on orders for each row when (new.contents @? '$[*].item_id')
    execute function insert_order_goods();

-- The courses of each order that is no gift. An index can't list the people of a course from orders.contents.
create table order_courses (
    order_id uuid not null references orders on delete cascade,
    course_id bigint not null,
    user_id uuid not null,
    primary key (order_id, course_id)
);
create index order_courses_by_course on order_courses (course_id, user_id);
create index order_courses_by_user on order_courses (user_id, course_id);

create function store_order_courses() returns trigger language plpgsql as $$
begin
    if tg_op = 'UPDATE' then
        delete from billing.order_courses where order_id = new.order_id;
    end if;
    insert into billing.order_courses select distinct new.order_id, c.course_id, new.user_id
    from jsonb_to_recordset(new.contents) as c(course_id bigint) where new.given_by is null;
    return null;
end $$;
create trigger store_order_courses after insert or update of user_id on orders for each row
    execute function store_order_courses();

-- Which erased account placed an order that a limit counts. Rows are kept for a year; other orders are anonymous at once.
create table retained_orders (
    order_id uuid primary key references orders on delete cascade,
    user_id uuid not null
);
create index retained_orders_by_user on retained_orders (user_id);

-- The orders that count against a buyer's limits: those of all accounts of the person, and those placed with the
-- buyer's mailbox.
create function orders_of_person(buyer uuid) returns setof orders language sql stable as $$
    select * from billing.orders where order_id = any (array(
        with person as (select other_id from accounts.v_same_person where user_id = buyer)
        select order_id from billing.orders where user_id = any (array(table person) || buyer)
        union all select order_id from billing.retained_orders where user_id = any (array(table person))
        union all select order_id from billing.orders
            where mailbox_id = (select m.mailbox_id from accounts.v_mailboxes m where m.user_id = buyer))) $$;
