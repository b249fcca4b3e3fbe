-- Why: free places go to the waiting list before they go to anybody else, and a wish ends with its order (decision 84).
-- Code before this migration still works: it makes no offers, and its orders pass the line.

create index waiting_in_line on waiting (product_id, since) where order_id is null;

-- The wishes that can become orders now, of one seller or (null) of all. A person with an unpaid order of the product
-- is passed over, because a new order would replace that one. `places_left` is null if the limit is gone.
create function due_wishes(seller uuid)
returns table (product_id uuid, user_id uuid, quantity int, since timestamptz, places_left int)
language plpgsql stable set jit = off as $$
declare
    line uuid;
    places int;
begin
    for line in select p.product_id from billing.products p
        where p.product_id in (select w.product_id from billing.waiting w where w.order_id is null)
            and coalesce(p.seller_id = seller, true) and p.state = 'on_sale' and coalesce(p.until > now(), true)
    loop
        places := billing.places_for(line, null);
        continue when places = 0;
        continue when (billing.product_goods(line)).is_paused;
        return query select w.product_id, w.user_id, w.quantity, w.since, places from billing.waiting w
            where w.product_id = line and w.order_id is null and coalesce(w.quantity <= places, true)
                and not exists (select from billing.orders o
                    where o.user_id = w.user_id and o.product_id = line and o.state = 'open');
    end loop;
end $$;

-- How many of the product's free pieces are about to be offered, in its own line or in that of a product with the
-- same stock. Places that fit nobody's wish are not counted.
create function pieces_due_to_line(product uuid) returns int language plpgsql stable set jit = off as $$
declare
    seller uuid := (select seller_id from billing.products where product_id = product);
begin
    if not exists (select from billing.waiting join billing.products using (product_id)
        where order_id is null and seller_id = seller) then
        return 0;
    end if;
    return (with due as (select product_id, least(sum(quantity), min(places_left)) as pieces
            from billing.due_wishes(seller) group by product_id),
        claimed as (select s.stock_id, sum(d.pieces * s.per_piece)::int as places
            from due d, billing.product_stocks(d.product_id) s group by s.stock_id)
        select coalesce(greatest(0, min((s.most - s.taken) / s.per_piece))
            - greatest(0, min((s.most - s.taken - coalesce(c.places, 0)) / s.per_piece)), 0)
        from billing.product_stocks(product) s left join claimed c using (stock_id));
end $$;

-- A buyer replaces an offer by ordering again: in another currency, with a promo code, or with fewer pieces. The new
-- order is the offer then, and keeps the offer's time unless it takes more places.
create function follow_offer() returns trigger language plpgsql as $$
begin
    with moved as (update billing.waiting w set order_id = new.order_id
        where w.product_id = new.product_id and w.user_id = new.user_id and w.order_id is not null
        returning w.quantity, w.offered_until)
    update billing.orders o set expires_at = greatest(o.expires_at, m.offered_until) from moved m
    where o.order_id = new.order_id and o.quantity <= m.quantity;
    return null;
end $$;
create trigger follow_offer after insert on orders for each row when (new.holds_places and new.given_by is null)
    execute function follow_offer();

-- A wish ends when its offer is paid or cancelled, or when the person gets as many pieces in another way.
create function end_wish() returns trigger language plpgsql as $$
begin
    delete from billing.waiting where product_id = new.product_id and user_id = new.user_id
        and (order_id = new.order_id or new.state = 'paid' and (quantity <= new.quantity or order_id is not null));
    return null;
end $$;
create trigger end_wish after update of state on orders for each row
    when (new.state in ('paid', 'cancelled') and old.state in ('open', 'expired')) execute function end_wish();

create or replace view v_personal_data as
    select user_id, jsonb_build_object('order', number, 'title', title, 'state', o.state, 'total', total, 'currency', currency,
        'email', email, 'ordered_at', created_at, 'paid_at', paid_at)
        || jsonb_strip_nulls(jsonb_build_object('came_from_lesson', came_from_lesson, 'refund_asked_at', r.asked_at,
            'refund_reason', r.reason, 'refund_answer', r.answer, 'quantity', nullif(quantity, 1),
            'returned', nullif(returned, 0), 'came_by', nullif(came_by, ''))) as data,
        case when given_by is null then array(select distinct (c->>'course_id')::bigint from jsonb_array_elements(contents) c) end as courses
    from orders o left join refund_requests r using (order_id)
    union all
    select user_id, jsonb_build_object('waits_for', p.title, 'quantity', quantity, 'joined_at', joined_at,
        'came_by', came_by, 'lapsed_offers', lapses), null
    from waiting join products p using (product_id);
