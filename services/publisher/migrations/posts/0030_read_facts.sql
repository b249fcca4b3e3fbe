-- Why: a post states only what the database says about its subject. domain/facts/facts.hpp describes the members.
set local check_function_bodies = off;

-- What a course may advertise: its seller's products that hold a part of the course. A ticket is advertised as its
-- show, and a product whose buyer chooses the amount has no price to name. `is_course`: the product sells this course
-- whole and alone. `facts` is computed only for a statement that selects it.
create function advertised_products()
returns table (course_id bigint, product_id uuid, title text, created_at timestamptz, is_course boolean, facts jsonb)
language sql stable as $$
    select c.course_id, w.product_id, w.title, w.created_at,
        w.courses = array[c.course_id] and c.course_id = any (w.whole_courses),
        jsonb_build_object('title', w.title, 'path', w.path, 'prices', w.prices, 'places_left', w.places_left,
            'term', t.term, 'days', coalesce(t.days, 0), 'until', floor(extract(epoch from t.until))::bigint,
            'lessons', (select count(*) from learning.v_structure s
                where s.course_id = any (w.whole_courses) and not s.vanished and w.courses <@ w.whole_courses))
    from billing.v_seller_courses c
    join billing.v_shop_window w on w.seller_id = c.seller_id and c.course_id = any (w.courses)
    join billing.v_product_terms t using (product_id)
    where t.happens_at is null and not t.has_open_amount
$$;

-- The price is the lowest of the kinds that have places left, or of all kinds once the show is sold out. Kinds may
-- share the show's places, so their sum is only an upper bound.
create function ticket_facts(show uuid, show_places integer) returns jsonb language plpgsql stable as $$
begin
    return (
        with kinds as materialized (
            select w.prices, w.places_left from tickets.v_show_kinds k
            cross join lateral (select * from billing.v_shop_window where product_id = k.kind_id offset 0) w
            where k.show_id = show
        ), offered as (
            select prices from kinds
            where places_left is distinct from 0 or not exists (select from kinds where places_left is distinct from 0)
        )
        select jsonb_build_object(
            'prices', (select coalesce(jsonb_object_agg(currency, amount), '{}') from (
                select p.key as currency, min(p.value::bigint) as amount
                from offered, jsonb_each_text(prices) p group by p.key) lowest),
            'is_lowest_price', (select count(distinct prices) > 1 from offered),
            'places_left', (select greatest(max(places_left), least(sum(places_left), show_places
                    - coalesce((select taken + held from billing.v_stocks where stock_id = show), 0)))
                from kinds having bool_and(places_left is not null))));
end $$;

-- Null if the subject is not of this course, or can't be had now. `id` may be any text.
create function facts_of(kind text, id text, course bigint) returns jsonb language plpgsql stable as $$
declare
    as_uuid uuid := case when id ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' then id end;
    as_number bigint := case when id ~ '^[1-9][0-9]{0,17}$' then id end;
    course_title text := (select title from catalog.v_course_heads where course_id = course);
    known jsonb;
begin
    if kind = 'product' then
        select p.facts into known from posts.advertised_products() p
        where p.course_id = course and p.product_id = as_uuid;
    elsif kind = 'course' and as_number = course then
        -- The price and the link are those of one product: the oldest that sells this course whole and alone.
        select p.facts || jsonb_build_object('title', course_title) into known
        from posts.advertised_products() p where p.course_id = course and p.is_course
        order by p.created_at, p.product_id limit 1;
    elsif kind = 'show' then
        select jsonb_build_object('title', s.title, 'path', s.path, 'time_zone', s.time_zone,
                'starts_at', floor(extract(epoch from s.starts_at))::bigint,
                'place', case when s.is_online then '' else s.place end, 'is_online', s.is_online,
                'is_cancelled', s.state = 'cancelled')
            || case when s.state = 'cancelled' then '{}' else posts.ticket_facts(s.show_id, s.places) end into known
        from tickets.v_shows s
        where s.show_id = as_uuid and s.course_id = course and s.state <> 'over' and s.ends_at > now();
    elsif kind = 'lesson' then
        select jsonb_build_object('title', s.lesson_title, 'path', '/free/' || course || '/' || as_number) into known
        from access.v_free_lessons f join learning.v_structure s using (course_id, lesson_id)
        where f.course_id = course and f.lesson_id = as_number and not s.vanished;
    end if;
    return jsonb_build_object('kind', kind, 'course', coalesce(course_title, ''), 'prices', '{}'::jsonb,
        'is_lowest_price', false, 'term', '', 'days', 0, 'until', null, 'starts_at', null, 'time_zone', '', 'place', '',
        'is_online', false, 'is_cancelled', false, 'places_left', null, 'lessons', 0) || known;
end $$;

-- What a person has to approve; material_changes() in domain/facts compares the same members.
create function material_facts(facts jsonb) returns jsonb language sql immutable
return facts - array['title', 'course', 'path', 'places_left', 'lessons'];
