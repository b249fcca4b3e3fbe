-- Limits on seats that are held without payment.

create or replace function draws_from(o orders, sources uuid[]) returns boolean language sql stable as $$
    select o.product_id = any (sources)
        or exists (select from billing.order_goods g where g.order_id = o.order_id and g.item_id = any (sources)) $$;

-- Whether the buyer must leave these seats to others. That is so if, with `unit_count` more, unpaid orders would hold more
-- seats than stay free, and the buyer's mailbox has held seats of the same stock for half an hour within a day, or holds
-- some through another account. One order counts for ten minutes at most, so that a missed offer alone bars nobody.
create or replace function is_hoarding(product uuid, buyer uuid, unit_count int) returns boolean language plpgsql stable as $$
declare
    s record;
begin
    if not exists (select from billing.orders_of_person(buyer) where holds_seats and paid_at is null) then
        return false;
    end if;
    for s in select * from billing.product_stocks(product) loop
        if (select sum(least(least(o.expires_at, now()) - o.created_at, interval '10 minutes')) >= interval '30 minutes'
                or bool_or(o.state = 'open' and o.user_id <> buyer)
            from billing.orders_of_person(buyer) o
            where o.created_at > now() - interval '1 day' and o.holds_seats and o.paid_at is null
                and billing.draws_from(o, s.sources))
        then
            if (billing.count_seats(s.has_product_sources, s.sources)).held + 2 * unit_count * s.per_piece > s.max_count - s.taken then
                return true;
            end if;
        end if;
    end loop;
    return false;
end $$;

-- The networks that have given up ten unpaid seats of a stock (or all, if it has fewer), and more than they bought. A
-- network may be a whole class, so it is never refused: its people only wait behind the others.
create or replace function hoarding_networks(product uuid) returns text[] language plpgsql stable set jit = off as $$
begin
    return array(select o.network from billing.product_stocks(product) s, billing.orders o
        where o.seller_id = (select seller_id from billing.products where product_id = product)
            and o.network is not null and o.state <> 'open' and billing.draws_from(o, s.sources)
        group by s.stock_id, s.max_count, o.network
        having sum(o.quantity) filter (where o.paid_at is null)
            >= greatest(least(10, s.max_count), 1 + sum(o.quantity) filter (where o.paid_at is not null)));
end $$;

-- An offer lasts an hour. It lasts only ten minutes, like an ordinary order, if the buyer is hoarding, or if long
-- offers would hold more than half of a stock and more than ten seats.
create or replace function offer_duration(product uuid, buyer uuid, unit_count int) returns interval language plpgsql stable set jit = off as $$
begin
    return case when billing.is_hoarding(product, buyer, unit_count) or exists (select from billing.product_stocks(product) s
            where greatest(10, s.max_count / 2) < unit_count + (
                select sum(o.quantity) from billing.waitlist_entries w join billing.orders o using (order_id)
                where o.state = 'open' and o.expires_at > now() + interval '10 minutes' and billing.draws_from(o, s.sources)))
        then interval '10 minutes' else interval '1 hour' end;
end $$;

-- When an offer ends. Its time stands still from 22:00 to 08:00 in `zone`, and it ends by the event's start, if there
-- is one. An offer made after the start lasts ten minutes.
create or replace function offer_deadline(made_at timestamptz, duration interval, zone text, starts_at timestamptz)
returns timestamptz language plpgsql stable as $$
declare
    made timestamp;
    evening timestamp; -- 22:00 after the last 08:00
    ends timestamp;
begin
    if starts_at <= made_at then
        return made_at + interval '10 minutes';
    end if;
    made := made_at at time zone coalesce(zone, 'UTC');
    evening := date_trunc('day', made - interval '8 hours') + interval '22 hours';
    ends := least(made, evening) + duration;
    if ends > evening then
        ends := ends + interval '10 hours';
    end if;
    return least(starts_at, ends at time zone coalesce(zone, 'UTC'));
exception when invalid_parameter_value then -- a zone that this server does not know must not stop all waitlists
    return billing.offer_deadline(made_at, duration, 'UTC', starts_at);
end $$;

-- The event's zone, else an author's. Never the buyer's, who could choose one where it is night.
create or replace function product_time_zone(product uuid) returns text language plpgsql stable as $$
begin
    return coalesce((select min(time_zone) from billing.v_listings where item_id = product),
        (select n.time_zone from billing.product_contents c join accounts.v_roles r using (course_id)
            join accounts.v_notification_settings n using (user_id)
        where c.product_id = product and r.role = 'author' order by n.time_zone = 'UTC', n.user_id limit 1));
end $$;
