-- Views and functions over the tables of migrations/stage/0004_offers.sql.

create or replace view v_requested_codes as
    select code_id, product_id, code, percent, until, requested_by from offers where until > now();

-- An offer waits for its new code, so that viewers never see it without the discount first.
create or replace function is_code_pending(o offers) returns boolean language sql stable as $$
    select (o.until > now()) is true and not exists (select from billing.v_promo_codes where code_id = o.code_id)
$$;

-- The card below the video, or null: {title, path, prices, seats_left}, as billing.v_storefront has them. The path
-- ends in ?from=live-<number>. `discount` is {code, prices, until} while billing accepts the offer's promo code, else
-- null. Only a subscription has `renewal_terms`. The card itself sells only for Stars, and then has `terms_version`.
-- In plpgsql, so that a batch without an offer plans nothing of billing's.
create or replace function current_offer(of_show uuid) returns jsonb language plpgsql stable as $$
declare
    shown stage.offers := (select o from stage.offers o where show_id = of_show and hidden_at is null);
begin
    if shown.product_id is null then
        return null;
    elsif stage.is_code_pending(shown) then
        return null;
    end if;
    return (select jsonb_build_object('title', w.title, 'path', w.path || '?from=live-' || s.number, 'prices', w.prices,
            'seats_left', w.seats_left, 'discount', (
                select jsonb_build_object('code', k.code, 'prices', jsonb_object_agg(d.currency, d.amount),
                    'until', to_char(k.until at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'))
                from billing.v_promo_codes k join billing.v_discounted_prices d using (code_id)
                where k.code_id = shown.code_id and d.product_id = w.product_id and w.prices ? d.currency
                group by k.code, k.until)) || jsonb_strip_nulls(jsonb_build_object('renewal_terms', w.renewal_terms,
            'terms_version', case when w.prices ? 'XTR' then w.terms_version end))
        from tickets.v_shows s join billing.v_seller_courses c using (course_id)
        join billing.v_storefront w on w.seller_id = c.seller_id and w.product_id = shown.product_id where s.show_id = of_show);
end $$;

-- The paid orders that a stream generated for its seller, including refunded ones: purchases with from=live-<number>,
-- and tips. Amounts are in minor units.
create or replace function stream_orders(of_show uuid) returns table (
    order_id uuid, title text, paid_at timestamptz, currency text, amount bigint, refunded bigint, is_tip boolean,
    user_id uuid, product_id uuid)
language sql stable as $$
    select o.order_id, o.title, o.paid_at, o.currency, o.total, o.refunded, false, o.user_id, o.product_id
    from tickets.v_shows s join billing.v_seller_courses c using (course_id)
    join billing.v_sales_by_source o on o.seller_id = c.seller_id and o.tracking_tag = 'live-' || s.number
    where s.show_id = of_show and not exists (select from stage.tip_items i where i.item_id = o.product_id)
    union all
    select o.order_id, i.title, o.paid_at, o.currency, o.total, o.refunded, true, o.user_id, i.item_id
    from stage.tip_items i join billing.v_goods_sales o using (item_id)
    where i.show_id = of_show and o.paid_at is not null
$$;

-- docs/reference/extending.md has the columns of these four views.
create or replace view v_goods as select item_id, course_id, title, '/live/' || show_id as path from tip_items;

create or replace view v_goods_terms as
    select item_id, false as is_once, not is_enabled or is_cancelled as is_paused,
        'Your tip goes to the author and appears in the live chat.' as description,
        'The message stays in the chat until a moderator hides it.' as on_refund
    from tip_items;

create or replace view v_listings as
    select item_id, course_id, title, '' as description, null::text as currency, null::bigint as amount, 'forever' as term,
        is_enabled and not is_cancelled as is_on_sale, sells_until, null::timestamptz as event_starts_at, false as is_in_person,
        1 as max_per_order, null::integer as max_per_person, '/live/' || show_id as path, show_title as page_title,
        false as is_restricted, '/admin/events/' || show_id || '/live' as staff_path, null::text as time_zone
    from tip_items;

create or replace view v_used_goods as select order_id, item_id from announced_tips join tip_items using (show_id);

create or replace view money_personal_data as
    select user_id, jsonb_build_object('kind', 'tip_messages', 'show_id', show_id, 'at', written_at, 'comment', comment,
        'is_anonymous', is_anonymous) as data, null::bigint[] as courses
    from tip_messages;
