-- The facts by which domain/period_usability.hpp judges a subscription's next period. A part is one element of an
-- order's contents: a course, a module, a lesson or an item.

-- Whether `holder` gives all that `part` of `o` gives. Access that unlocks as lessons are passed does not give
-- immediate access.
create or replace function holds_part(holder orders, o orders, part jsonb) returns boolean language sql stable as $$
    select holder.contents = o.contents or exists (
        select from jsonb_to_recordset(holder.contents) as h(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid),
            jsonb_to_record(part) as p(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
        where h.item_id = p.item_id or num_nonnulls(h.item_id, p.item_id) = 0 and h.course_id = p.course_id
            and (h.course_id <> all (holder.progress_gated_course_ids) or h.course_id = any (o.progress_gated_course_ids))
            and (num_nonnulls(h.module_id, h.lesson_id) = 0 or h.module_id = p.module_id or h.lesson_id = p.lesson_id
                or exists (select from learning.v_structure s
                    where s.course_id = h.course_id and s.module_id = h.module_id and s.lesson_id = p.lesson_id))) $$;

create or replace function holds_order(holder orders, o orders) returns boolean language sql stable as $$
    select bool_and(billing.holds_part(holder, o, part)) from jsonb_array_elements(o.contents) part $$;

-- The buyer's other subscriptions that take precedence, each as its latest order: all except those that `o` contains,
-- unless they are for the same contents and newer.
create or replace function preferred_subscriptions(o orders) returns setof orders language sql stable as $$
    select e.* from billing.orders e join billing.subscriptions t using (subscription_id, period), billing.subscriptions s
    where e.user_id = o.user_id and s.subscription_id = o.subscription_id and t.subscription_id <> s.subscription_id
        and t.state = 'active' and t.pending_cancel_reason is null and e.is_test <= o.is_test
        and (not billing.holds_order(o, e) or (billing.holds_order(e, o) or e.product_id = o.product_id)
            and (t.created_at, t.subscription_id) > (s.created_at, s.subscription_id)) $$;

-- The order that the buyer would place now, as far as it is needed to compare contents.
create or replace function prospective_order(buyer uuid, product uuid) returns orders language sql stable as $$
    select jsonb_populate_record(null::billing.orders, jsonb_build_object('user_id', buyer, 'product_id', product,
        'contents', billing.current_contents(product), 'progress_gated_course_ids', m.progress_gated_course_ids))
    from billing.product_unlock_mode(product) m $$;

-- The part's lessons that have videos. `is_broken`: Boomstream has said of each video that it cannot be played.
-- A part names a module, a lesson or, with neither, the whole course; `coalesce` tests the one that is set.
create or replace function video_lessons(buyer uuid, part jsonb)
returns table (course_id bigint, lesson_id bigint, is_broken boolean, is_locked boolean, has_manual_grant boolean)
language sql stable as $$
    select s.course_id, s.lesson_id, videos.are_broken, d.reason is not distinct from 'locked_manually', d.has_manual_grant
    from learning.v_structure s
    cross join lateral (select bool_and(coalesce(v.status in ('missing', 'not_in_subscription'), false)) as are_broken
        from catalog.v_lesson_media m left join access.v_video_statuses v using (course_id, boom_media)
        where m.course_id = s.course_id and m.lesson_id = s.lesson_id having count(*) > 0) videos
    left join access.v_lesson_decision d on d.user_id = buyer and d.course_id = s.course_id and d.lesson_id = s.lesson_id
    where not part ? 'item_id' and s.course_id = (part ->> 'course_id')::bigint and not s.is_removed
        and coalesce(s.module_id = (part ->> 'module_id')::bigint, s.lesson_id = (part ->> 'lesson_id')::bigint, true) $$;

-- Whether staff have banned the buyer from the item, or locked all of the part's videos. Every checkout asks, so the
-- lessons are read only for a buyer who has a lock.
create or replace function is_part_blocked(buyer uuid, part jsonb) returns boolean language plpgsql stable as $$
begin
    if part ? 'item_id' then
        return exists (select from billing.v_goods_bans where user_id = buyer and item_id = (part ->> 'item_id')::uuid);
    elsif not exists (select from access.v_lesson_decision where user_id = buyer and reason = 'locked_manually') then
        return false;
    end if;
    return (select bool_and(is_locked) is true from billing.video_lessons(buyer, part));
end $$;

-- Whether any of the lessons are in a course that is closed for the buyer. Such contents are neither sold nor renewed,
-- even in a bundle, because their price includes that course.
create or replace function has_closed_course(buyer uuid, contents jsonb) returns boolean language plpgsql stable as $$
begin
    return exists (select from accounts.v_course_closures k
        join jsonb_to_recordset(contents) as c(course_id bigint, item_id uuid) using (course_id)
        where k.user_id = buyer and c.item_id is null);
end $$;

-- Until when the buyer has all of the part's playable videos without any purchase: they are public, granted by hand,
-- or earned. Null: some video needs the purchase.
create or replace function free_access_end(o orders, part jsonb) returns timestamptz language sql stable as $$
    select case when bool_and(coalesce(until > now(), false)) then min(until) end from (
        select case when (l.course_id, l.lesson_id) in (select course_id, lesson_id from access.v_free_lessons) then 'infinity'
            when l.has_manual_grant or exists (select from access.v_grants g
                where (g.user_id, g.course_id, g.lesson_id) = (o.user_id, l.course_id, l.lesson_id)
                    and g.state = 'confirmed' and g.revoked_by is null and g.entitled_by is null)
            then coalesce((select x.access_until from accounts.v_student_expiries x
                where x.user_id = o.user_id and x.course_id = l.course_id), 'infinity') end as until
        from billing.video_lessons(o.user_id, part) l where not l.is_broken and not l.is_locked) lessons $$;

-- The end of the unbroken access to the part that the buyer has at `moment` without this subscription; null: none. The
-- grace of another subscription does not count, and neither do goods with a quota, because their quotas add up.
create or replace function other_access_end(o orders, part jsonb, moment timestamptz) returns timestamptz language sql stable as $$
    select coalesce(upper(span), 'infinity') from unnest((select range_agg(span) from (
        select tstzrange(e.begins_at, e.ends_at) from billing.orders e
        where e.user_id = o.user_id and e.state = 'paid' and e.subscription_id is distinct from o.subscription_id
            and coalesce(e.ends_at > e.begins_at, true) and billing.holds_part(e, o, part)
            and not exists (select from billing.v_goods_allowances where item_id = (part ->> 'item_id')::uuid)
        union all select tstzrange(e.since, e.until) from access.v_entitlements e
        where e.user_id = o.user_id and e.slice <> 'billing' and coalesce(e.until > e.since, true) and not part ? 'item_id'
            and e.course_id = (part ->> 'course_id')::bigint and (e.lesson_id is null or e.lesson_id = (part ->> 'lesson_id')::bigint)
            and (e.follows_unlock_rules is not true or e.course_id = any (o.progress_gated_course_ids))
        union all select tstzrange(null, null) from billing.v_included_goods g
        where g.user_id = o.user_id and g.item_id = (part ->> 'item_id')::uuid and not exists (
            select from billing.entitlements_in(o.contents) own where own.course_id = (part ->> 'course_id')::bigint)
    ) spans (span))) span where span @> moment $$;

-- The parts of the period after `last`, which is a subscription's latest paid order.
create or replace function next_period_parts(last orders)
returns table (is_replaced boolean, is_archived boolean, is_blocked boolean, is_unavailable boolean, is_course_ending boolean,
    covered_until timestamptz) language plpgsql stable as $$
declare
    o billing.orders := last;
    n record := billing.next_period(last);
begin
    o.contents := coalesce(
        (select contents from billing.orders where subscription_id = last.subscription_id and period = last.period + 1
            and state = 'open'), -- one that a hold has closed grows when it is reopened
        (select today from billing.current_contents(last.product_id) today where billing.have_contents_grown(today, last.contents)),
        last.contents);
    return query select
        not exists (select from billing.unowned_contents(o.user_id, jsonb_build_array(part), null, o.progress_gated_course_ids))
            or exists (select from billing.preferred_subscriptions(o) e where billing.holds_part(e, o, part)),
        t.archived_at is not null,
        billing.is_part_blocked(o.user_id, part) or billing.has_closed_course(o.user_id, o.contents),
        case when c.item_id is null
            then t.state is distinct from 'connected' or not included.has_goods
                and not exists (select from billing.video_lessons(o.user_id, part) l where not l.is_broken and not l.is_locked)
            else not exists (select from billing.v_goods g where g.item_id = c.item_id and g.course_id = c.course_id)
                or exists (select from billing.v_goods_terms g where g.item_id = c.item_id and g.is_paused) end,
        c.item_id is null and exists (select from catalog.v_access_expiries e where e.course_id = c.course_id and e.access_until < n.ends_at),
        greatest(billing.other_access_end(o, part, greatest(now(), n.paid_until)),
            case when not included.has_goods then billing.free_access_end(o, part) end)
    from jsonb_array_elements(o.contents) part
    cross join jsonb_to_record(part) as c(course_id bigint, module_id bigint, lesson_id bigint, item_id uuid)
    left join catalog.v_course_titles t on t.course_id = c.course_id
    -- A channel that comes with the course is worth paying for, whatever has become of the videos.
    cross join lateral (select c.item_id is null and exists (
        select from billing.v_included_goods i join billing.v_goods g using (item_id)
        where i.user_id = o.user_id and g.course_id = c.course_id
            and not exists (select from billing.v_goods_terms p where p.item_id = i.item_id and p.is_paused)
            and not billing.is_part_blocked(o.user_id, jsonb_build_object('item_id', i.item_id))) as has_goods) included;
end $$;

-- Subscriptions with access of which a ban, a manual lock or a closure withholds anything.
create or replace view blocked_subscriptions as
    select o.subscription_id from (
        select e.order_id from access.v_lesson_decision d join entitlements e using (user_id, course_id)
        where d.reason = 'locked_manually' and coalesce(e.lesson_id = d.lesson_id, true) and e.until > now()
        union select e.order_id from accounts.v_course_closures join entitlements e using (user_id, course_id) where e.until > now()
        union select g.order_id from v_goods_bans join v_bought_goods g using (user_id, item_id) where g.until > now()) blocked
    join orders o using (order_id) where o.subscription_id is not null;
