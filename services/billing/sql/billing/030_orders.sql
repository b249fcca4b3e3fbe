-- Views and functions over the tables of migrations/billing/0003_orders.sql.

-- A purchase made before the course was paywalled unlocks immediately, as it was sold.
create or replace view v_entitlements as
    select e.user_id, e.course_id, e.lesson_id, e.since, e.until, e.order_id::text as source, 'bought' as cause,
           coalesce(e.follows_unlock_rules, e.since >= c.purchase_required_since, false) as follows_unlock_rules
    from entitlements e left join seller_courses c using (course_id);

-- Purchased goods by buyer. A refund removes the row.
-- The buyer has `quantity - returned` items, at least one: refunding the last item removes the row.
create or replace view v_bought_goods as
    select o.order_id, o.user_id, g.item_id, g.course_id, o.begins_at as since,
        coalesce(o.grace_until, o.ends_at) as until, o.quantity, o.returned
    from orders o join order_goods g using (order_id) where o.state = 'paid';

-- Whether the item, until `wanted_until` (null: forever), would give the buyer nothing. Goods with a term count as
-- owned if they last at least that long. It is written in plpgsql, so that its queries are planned only when they run.
create or replace function has_item(buyer uuid, item uuid, wanted_until timestamptz) returns boolean language plpgsql stable as $$
begin
    return exists (select from billing.v_goods_ownership s where s.user_id = buyer and s.item_id = item and s.is_owned)
        or exists (select from billing.v_bought_goods b join billing.v_goods_terms t using (item_id)
            where b.user_id = buyer and b.item_id = item and coalesce(t.is_once,
                b.returned < b.quantity and coalesce(b.until, 'infinity') >= coalesce(wanted_until, 'infinity')));
end $$;

-- The contents that the buyer does not already own until `wanted_until` (null: forever). Access that unlocks as lessons
-- are passed does not count as immediate access.
create or replace function unowned_contents(buyer uuid, contents jsonb, wanted_until timestamptz, progress_gated_course_ids bigint[])
returns table (course_id bigint) language sql stable as $$
    select c.course_id
    from jsonb_to_recordset(contents) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    where case when c.item_id is not null then not billing.has_item(buyer, c.item_id, wanted_until)
        else not exists (select from billing.entitlements e where e.user_id = buyer
            and e.course_id = c.course_id and coalesce(e.until, 'infinity') >= coalesce(wanted_until, 'infinity')
            and (e.lesson_id is null or e.lesson_id = c.lesson_id or e.module_id = c.module_id)
            and (e.follows_unlock_rules is not true or c.course_id = any (progress_gated_course_ids))) end $$;

-- Whether the newer order is for the same contents as the older. A seller may have added lessons to the product
-- meanwhile.
create or replace function is_repeat_purchase(newer orders, older orders) returns boolean language sql immutable as $$
    select newer.contents = older.contents
        or newer.product_id = older.product_id and newer.contents @> older.contents $$;

-- An order keeps the unlock mode that its product had when the order was placed. A renewal brings its own.
create or replace function copy_unlock_mode() returns trigger language plpgsql as $$
begin
    select unlock_mode, progress_gated_course_ids into new.unlock_mode, new.progress_gated_course_ids from billing.product_unlock_mode(new.product_id);
    return new;
end $$;
create or replace trigger copy_unlock_mode before insert on orders for each row when (new.period is null)
    execute function copy_unlock_mode();

-- Each seller has their own sequence of order numbers. A seller's new orders wait for each other from here to their
-- COMMIT, so that no number is skipped.
create or replace function set_order_number() returns trigger language plpgsql set enable_seqscan = off set enable_sort = off as $$
begin
    perform pg_advisory_xact_lock(hashtextextended('billing.order_number/' || new.seller_id, 0));
    -- A plan for max() that was made in an empty shop would read all of the seller's orders.
    new.number := 1 + coalesce((select number from billing.orders where seller_id = new.seller_id order by number desc limit 1), 0);
    return new;
end $$;
create or replace trigger set_order_number before insert on orders for each row execute function set_order_number();

-- Months count from the first day, in the buyer's calendar. Adding a month to the last end would keep a buyer of 31
-- January on the 28th forever. A zone that this server does not know counts as UTC: a payment must not fail for it.
create or replace function months_later(since timestamptz, months int, zone text) returns timestamptz
language plpgsql stable as $$
begin
    return ((since at time zone coalesce(zone, 'UTC')) + make_interval(months => months)) at time zone coalesce(zone, 'UTC');
exception when invalid_parameter_value then
    return ((since at time zone 'UTC') + make_interval(months => months)) at time zone 'UTC';
end $$;

create or replace function insert_order_goods() returns trigger language plpgsql as $$
begin
    insert into billing.order_goods select new.order_id, c.item_id, c.course_id
    from jsonb_to_recordset(new.contents) as c(item_id uuid, course_id bigint) where c.item_id is not null
    on conflict do nothing;
    return null;
end $$;
create or replace trigger insert_order_goods after insert or update of contents on orders for each row
    when (new.contents @? '$[*].item_id') execute function insert_order_goods();

create or replace function store_order_courses() returns trigger language plpgsql as $$
begin
    if tg_op = 'UPDATE' then
        delete from billing.order_courses where order_id = new.order_id;
    end if;
    insert into billing.order_courses select distinct new.order_id, c.course_id, new.user_id
    from jsonb_to_recordset(new.contents) as c(course_id bigint) where new.granted_free_by is null;
    return null;
end $$;
create or replace trigger store_order_courses after insert or update of user_id, contents on orders for each row
    execute function store_order_courses();

-- The orders that count against a buyer's limits: those of all accounts of the person, and those placed with the
-- buyer's mailbox.
create or replace function orders_of_person(buyer uuid) returns setof orders language sql stable as $$
    select * from billing.orders where order_id = any (array(
        with person as (select other_id from accounts.v_same_person where user_id = buyer)
        select order_id from billing.orders where user_id = any (array(table person) || buyer)
        union all select order_id from billing.retained_orders where user_id = any (array(table person))
        union all select order_id from billing.orders
            where mailbox_id = (select m.mailbox_id from accounts.v_mailboxes m where m.user_id = buyer))) $$;

-- Where the order's next receipt goes: to the account's present address, unless the buyer has entered a separate one.
create or replace function receipt_email(o orders) returns text language plpgsql stable as $$
begin
    return coalesce((select email from accounts.v_emails
        where user_id = o.user_id and not o.has_separate_email and email not like '%.invalid'), o.email);
end $$;
