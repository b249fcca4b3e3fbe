-- Approved posts are sent on time, and edited when their facts change.

create or replace function mark_placements_stale() returns trigger language plpgsql as $$
begin
    update posts.placements set is_stale = state in ('requested', 'sent', 'unconfirmed'),
        problem_since = case when new.state <> 'cancelled' or state <> 'refused' then problem_since end
    where post_id = new.post_id and requested_revision > 0;
    return null;
end $$;
create or replace trigger posts_changed after update on posts for each row
    when (new.revision <> old.revision or new.state = 'cancelled' and old.state <> 'cancelled')
    execute function mark_placements_stale();

-- A post that has not been published by `late_at` has missed its schedule. A person's approval or retry restarts the
-- time.
create or replace view due_posts as
    select post_id, course_id, send_at, due_at, due_at + interval '15 minutes' as late_at
    from (select post_id, course_id, send_at, greatest(send_at, approved_at,
            (select max(retried_at) from placements l where l.post_id = p.post_id)) as due_at
        from posts p where state = 'approved') due;

-- Whether the post may go to the channel, or be edited there: the channel is of the post's course, of a course that the
-- approver may sell, or of a course with the same author.
create or replace function may_post_in(p posts, channel uuid) returns boolean language sql stable as $$
    select exists (select from telegram.v_channels c where c.channel_id = channel and (c.course_id = p.course_id
        or exists (select from accounts.v_staff_permissions sp
            where sp.user_id = p.approved_by and (sp.course_id is null or sp.course_id = c.course_id) and sp.can_edit @> '{sales}')
        or exists (select from accounts.v_roles a join accounts.v_roles b using (user_id, role)
            where role = 'author' and a.course_id = p.course_id and b.course_id = c.course_id)))
$$;

-- What a person has to approve; changed_material_facts() in domain/facts compares the same members.
create or replace function material_facts(facts jsonb) returns jsonb language sql immutable
return facts - array['title', 'description', 'course', 'path', 'seats_left', 'lessons'];

-- Whether a post that is published has to be checked, given the current facts `f` (null: gone). Seats left and other
-- facts that nobody approves cause an edit every 15 minutes at most; selling the last seat, after one minute. A show's
-- lowest price changes whenever its cheapest ticket type sells out or comes back, so the sixth such edit in a row
-- waits, too.
create or replace function needs_edit(l placements, f jsonb) returns boolean language sql stable as $$
    select case when f is null then not l.is_gone
        when l.is_gone then true
        when material_facts(f) <> material_facts(l.latest_subject_facts) and not (l.recent_edit_count >= 5
            and f -> 'seats_left' <> l.latest_subject_facts -> 'seats_left'
            and material_facts(f) - '{prices,is_lowest_price}'::text[] = material_facts(l.latest_subject_facts) - '{prices,is_lowest_price}'::text[])
            then true
        else f <> l.latest_subject_facts and l.requested_at < now() - case
            when f ->> 'seats_left' = '0' and l.latest_subject_facts ->> 'seats_left' <> '0' then interval '1 minute'
            else interval '15 minutes' end end
$$;

create or replace view sending_today as
    select case l.state when 'unconfirmed' then 'post_unconfirmed' else 'post_refused' end as kind, array[p.course_id] as courses,
        min(l.problem_since) as since, '/admin/posts/' || p.post_id || '#outcomes' as path, null::text as currency,
        null::bigint as amount
    from placements l join posts p using (post_id) where l.problem_since > now() - interval '7 days'
    group by 1, p.post_id;

-- Computed from the rows alone, so the problem shows also while publisher or telegram-bot is down.
create or replace view sending_problems as
    select 'posts_overdue' as kind, course_id, null::uuid as user_id, min(since) as since, count(distinct post_id) as n,
        null::bigint as people, null::text as detail, null::jsonb as reasons
    from (select post_id, course_id, due_at as since from due_posts
            where send_at < now() - interval '2 minutes' and due_at < now() - interval '2 minutes'
        union all select post_id, p.course_id, l.requested_at from placements l join posts p using (post_id)
            where l.is_pending and l.requested_at < now() - interval '10 minutes') overdue
    group by course_id;

-- What a course may advertise: its seller's products that hold a part of the course. A ticket is advertised as its
-- show, and a product whose buyer chooses the amount has no price to name. `is_course`: the product sells this course
-- whole and alone. `facts` is computed only for a statement that selects it.
create or replace function advertised_products()
returns table (course_id bigint, product_id uuid, title text, created_at timestamptz, is_course boolean, facts jsonb)
language sql stable as $$
    select c.course_id, w.product_id, w.title, w.created_at,
        w.courses = array[c.course_id] and c.course_id = any (w.whole_courses),
        jsonb_build_object('title', w.title, 'description', left(d.description, 1500), 'path', w.path, 'prices', w.prices,
            'seats_left', w.seats_left,
            'term', t.term, 'days', coalesce(t.days, 0), 'until', floor(extract(epoch from t.until))::bigint,
            'lessons', (select count(*) from learning.v_structure s
                where s.course_id = any (w.whole_courses) and not s.is_removed and w.courses <@ w.whole_courses))
    from billing.v_seller_courses c
    join billing.v_storefront w on w.seller_id = c.seller_id and c.course_id = any (w.courses)
    join billing.v_product_terms t using (product_id) join billing.v_product_descriptions d using (product_id)
    where t.event_starts_at is null and not t.allows_custom_amount
$$;

-- The price is the lowest of the ticket types that have seats left, or of all ticket types once the show is sold out.
-- Types may share the show's seats, so their sum is only an upper bound.
-- `offset 0` makes the planner look up each ticket type instead of joining the whole storefront (decision 109).
create or replace function ticket_facts(show uuid, show_capacity integer) returns jsonb language plpgsql stable
set plan_cache_mode = force_generic_plan as $$
begin
    return (
        with kinds as materialized (
            select w.prices, w.seats_left from tickets.v_ticket_types k
            cross join lateral (select * from billing.v_storefront where product_id = k.ticket_type_id offset 0) w
            where k.show_id = show
        ), offered as (
            select prices from kinds
            where seats_left is distinct from 0 or not exists (select from kinds where seats_left is distinct from 0)
        )
        select jsonb_build_object(
            'prices', (select coalesce(jsonb_object_agg(currency, amount), '{}') from (
                select p.key as currency, min(p.value::bigint) as amount
                from offered, jsonb_each_text(prices) p group by p.key) lowest),
            'is_lowest_price', (select count(distinct prices) > 1 from offered),
            'seats_left', (select greatest(max(seats_left), least(sum(seats_left), show_capacity
                    - coalesce((select taken + held from billing.v_stocks where stock_id = show), 0)))
                from kinds having bool_and(seats_left is not null))));
end $$;

-- A post states only what the database says about its subject. domain/facts/post_facts.hpp describes the members. Null
-- if the subject is not of this course, or is unavailable. `id` may be any text.
create or replace function facts_of(kind text, id text, course bigint) returns jsonb language plpgsql stable as $$
declare
    as_uuid uuid := case when id ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' then id end;
    as_number bigint := case when id ~ '^[1-9][0-9]{0,17}$' then id end;
    course_title text := (select title from catalog.v_course_titles where course_id = course);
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
        select jsonb_build_object('title', s.title, 'description', left(s.description, 1500), 'path', s.path,
                'time_zone', s.time_zone,
                'starts_at', floor(extract(epoch from s.starts_at))::bigint,
                'venue', case when s.is_online then '' else s.venue end, 'is_online', s.is_online,
                'is_cancelled', s.state = 'cancelled')
            || case when s.state = 'cancelled' then '{}' else posts.ticket_facts(s.show_id, s.capacity) end into known
        from tickets.v_shows s
        where s.show_id = as_uuid and s.course_id = course;
    elsif kind = 'none' and id = '' and course_title is not null then
        known := jsonb_build_object('title', course_title, 'path', '/shop');
    elsif kind = 'lesson' then
        select jsonb_build_object('title', s.lesson_title, 'path', '/free/' || course || '/' || as_number) into known
        from access.v_free_lessons f join learning.v_structure s using (course_id, lesson_id)
        where f.course_id = course and f.lesson_id = as_number and not s.is_removed;
    end if;
    return jsonb_build_object('kind', kind, 'description', '', 'course', coalesce(course_title, ''), 'prices', '{}'::jsonb,
        'is_lowest_price', false, 'term', '', 'days', 0, 'until', null, 'starts_at', null, 'time_zone', '', 'venue', '',
        'is_online', false, 'is_cancelled', false, 'seats_left', null, 'lessons', 0) || known;
end $$;
