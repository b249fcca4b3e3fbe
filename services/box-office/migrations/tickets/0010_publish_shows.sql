-- Why: billing sells the kinds of announced shows (libs/slices/README.md has the columns), and other daemons read shows.

-- `places_of_kinds`: the sum, if each kind on sale has a limit. `needs_pass`: a season or a course alone does not let
-- anybody in, because the show has a door or limited places.
create view show_sizes as
    select s.show_id, k.places_of_kinds, k.costs_money,
        not s.is_online or coalesce(s.places, k.places_of_kinds) is not null as needs_pass
    from shows s cross join lateral (
        select case when every(places is not null) then sum(places)::integer end as places_of_kinds,
            coalesce(bool_or(amount > 0), false) as costs_money
        from kinds where show_id = s.show_id and is_on and not is_pass) k;

-- A draft has nothing here, so nobody has ordered its kinds. A kind that is no longer sold stays, for its orders.
create view sold_kinds as
    select k.kind_id, k.show_id, s.course_id, s.title as page_title, s.title || ': ' || k.title as title, s.about,
        k.currency, k.amount, k.places, s.places as places_of_show, s.starts_at, s.ends_at, s.is_online,
        k.is_on and s.state = 'announced' and (not k.is_pass or exists (select from show_sizes z
            where z.show_id = s.show_id and z.needs_pass and (z.costs_money or s.audience = 'course'))) as is_on_sale,
        k.is_pass, s.state = 'cancelled' as is_cancelled
    from kinds k join shows s using (show_id) where s.state <> 'draft';

create view v_goods as
    select kind_id as item_id, course_id, title, '/tickets' as path from sold_kinds
    union all select kind_id, course_id, title, '/events' from kinds where season is not null;

create view v_goods_terms as
    select kind_id as item_id, false as is_once, not is_on_sale as is_paused,
        'A ticket for the event. You find it under “Tickets” right after paying.' as about,
        'A refund makes the tickets invalid, and frees their places.' as on_refund
    from sold_kinds;

-- A show without a limit of its own is as large as its kinds together, and passes take from those places.
create view v_stocks as
    select kind_id as item_id, kind_id as stock_id, places as most from sold_kinds where places is not null
    union all select kind_id, show_id, places_of_show from sold_kinds where places_of_show is not null
    union all select k.kind_id, pass.kind_id, z.places_of_kinds
    from kinds pass join kinds k using (show_id) join shows s using (show_id) join show_sizes z using (show_id)
    where pass.is_pass and k.is_on and s.state <> 'draft' and s.places is null and z.places_of_kinds is not null;

-- Latecomers may buy until the show ends. Free places invite robots, so an account gets one.
create view v_listings as
    select kind_id as item_id, course_id, title, about, currency, amount, 'forever' as term, is_on_sale,
        ends_at as sells_until, case when not is_cancelled then starts_at end as happens_at, not is_online as is_in_person,
        case when amount = 0 then 1 else 10 end as most_per_order, case when amount = 0 then 1 end as most_per_person,
        '/events/' || show_id as path, page_title, is_pass as is_restricted,
        '/admin/events/' || show_id || '/edit' as staff_path
    from sold_kinds
    union all -- a season may admit to a hall, so Stars don't buy it
    select kind_id, course_id, title, about, currency, amount, season, is_on, null, null, true, 1, null, '/events', null,
        false, '/admin/events/seasons'
    from kinds where season is not null;

-- `show_changed` tells that a row has changed. Drafts and the link of an online show are left out.
create view v_shows as
    select show_id, number, course_id, title, about, starts_at, ends_at, time_zone, is_online, place, places, audience,
        state, sequence, changed_at, '/events/' || show_id as path,
        '/events/' || show_id || '/posters/' || poster_id as poster_path
    from shows where state <> 'draft';
