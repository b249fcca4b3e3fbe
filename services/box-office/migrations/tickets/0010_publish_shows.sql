-- Why: billing sells the kinds of announced shows (libs/slices/README.md has the columns), and other daemons read shows.

-- A draft has nothing here, so nobody has ordered its kinds. A kind that is no longer sold stays, for its orders.
create view sold_kinds as
    select k.kind_id, k.show_id, s.course_id, s.title as page_title, s.title || ': ' || k.title as title, s.about,
        k.currency, k.amount, k.places, s.places as places_of_show, s.starts_at, s.ends_at, s.is_online,
        k.is_on and s.state = 'announced' as is_on_sale
    from kinds k join shows s using (show_id) where s.state <> 'draft' and not k.is_pass;

create view v_goods as select kind_id as item_id, course_id, title, '/tickets' as path from sold_kinds;

create view v_goods_terms as
    select kind_id as item_id, false as is_once, not is_on_sale as is_paused,
        'A ticket for the event. You find it under “Tickets” right after paying.' as about,
        'A refund makes the tickets invalid, and frees their places.' as on_refund
    from sold_kinds;

create view v_stocks as
    select kind_id as item_id, kind_id as stock_id, places as most from sold_kinds where places is not null
    union all select kind_id, show_id, places_of_show from sold_kinds where places_of_show is not null;

-- Latecomers may buy until the show ends. Free places invite robots, so an account gets one.
create view v_listings as
    select kind_id as item_id, course_id, title, about, currency, amount, 'forever' as term, is_on_sale,
        ends_at as sells_until, starts_at as happens_at, not is_online as is_in_person,
        case when amount = 0 then 1 else 10 end as most_per_order, case when amount = 0 then 1 end as most_per_person,
        '/events/' || show_id as path, page_title, false as is_restricted, '/admin/events/' || show_id || '/edit' as staff_path
    from sold_kinds;

-- `show_changed` tells that a row has changed. Drafts and the link of an online show are left out.
create view v_shows as
    select show_id, number, course_id, title, about, starts_at, ends_at, time_zone, is_online, place, places, audience,
        state, sequence, changed_at, '/events/' || show_id as path,
        '/events/' || show_id || '/posters/' || poster_id as poster_path
    from shows where state <> 'draft';
