-- Why: pages and the API agree on who sees a show, who hears of its changes, and what it has sold.

set local check_function_bodies = off;

-- These two have no `security definer`, so that PostgreSQL plans them as a part of a look-up by user_id.
-- A Stepik number that an author has only noted counts in that author's courses alone (decision 22).
create function students_of_course(course bigint) returns table (user_id uuid) language sql stable as $$
    select s.user_id from learning.v_enrolments e join accounts.v_students s using (stepik_user_id)
    where e.course_id = course and e.left_at is null
        and not exists (select from accounts.v_stepik_notes n where n.user_id = s.user_id and course <> all (n.courses))
$$;
create function all_accounts() returns table (user_id uuid) language sql stable as $$
    select user_id from accounts.v_students
$$;

create index shows_to_come on shows (ends_at) where state = 'announced';

-- Each person once. `has_asked`: the person has ordered, holds a ticket or waits.
create function people_to_tell(of_show uuid) returns table (user_id uuid, has_asked boolean) language sql stable as $$
    select p.user_id, bool_or(p.has_asked) from (
        select t.holder_id as user_id, true as has_asked from tickets.tickets t where t.show_id = of_show and t.state = 'valid'
        union all select o.user_id, true from tickets.kinds k join billing.v_goods_sales o on o.item_id = k.kind_id
            where k.show_id = of_show and o.state in ('open', 'paid')
        union all select w.user_id, true from tickets.kinds k join billing.v_waiting w on w.product_id = k.kind_id
            where k.show_id = of_show
        union all select c.user_id, false from tickets.shows s cross join tickets.students_of_course(s.course_id) c
            where s.show_id = of_show and s.audience = 'course' and s.state <> 'draft') p
    join accounts.v_students a using (user_id) group by p.user_id
$$;

-- `sold` and `held` count pieces of paid and of unpaid orders; `waiting` counts people. Income is less refunds.
create function show_totals(of_show uuid)
returns table (sold bigint, held bigint, waiting bigint, currencies text[], incomes bigint[]) language sql stable as $$
    select coalesce(sum(c.sold), 0)::bigint, coalesce(sum(c.held), 0)::bigint,
        (select count(distinct w.user_id) from tickets.kinds k join billing.v_waiting w on w.product_id = k.kind_id
         where k.show_id = of_show and w.order_id is null),
        coalesce(array_agg(c.currency order by c.currency) filter (where c.income > 0), '{}'),
        coalesce(array_agg(c.income order by c.currency) filter (where c.income > 0), '{}')
    from (select o.currency, sum(o.quantity - o.returned) filter (where o.state = 'paid') as sold,
            sum(o.quantity) filter (where o.state = 'open') as held,
            (sum(o.total - o.refunded) filter (where o.paid_at is not null and not o.is_given))::bigint as income
        from tickets.kinds k join billing.v_goods_sales o on o.item_id = k.kind_id
        where k.show_id = of_show group by o.currency) c
$$;

-- `person` is the nil uuid for a stranger. Staff who may see the course see more; the daemon knows their rights.
create function is_shown_to(s shows, person uuid) returns boolean language sql stable as $$
    select s.state <> 'draft' and (s.audience = 'tickets'
        or exists (select from tickets.students_of_course(s.course_id) c where c.user_id = person)
        or exists (select from tickets.tickets t where t.holder_id = person and t.show_id = s.show_id))
$$;

-- Who has "Events" in the menu.
create view v_invited as
    select user_id from all_accounts()
    where exists (select from shows where state = 'announced' and ends_at > now() and audience = 'tickets')
    union all select c.user_id from shows s cross join students_of_course(s.course_id) c
    where s.state = 'announced' and s.ends_at > now() and s.audience = 'course';

create view shows_today as
    select 'shows' as kind, array[course_id] as courses, created_at as since, null::text as path, null::text as currency,
        null::bigint as amount
    from shows
    union all select 'show_soon', array[course_id], starts_at, '/admin/events/' || show_id, null, null
    from shows where state = 'announced' and ends_at > now() and starts_at < now() + interval '24 hours'
    union all select 'show_unrefunded', array[s.course_id], s.changed_at, '/admin/events/' || s.show_id || '/cancel', null, null
    from shows s where s.state = 'cancelled' and exists (select from tickets t join kinds k using (kind_id)
        where t.show_id = s.show_id and t.state = 'valid' and k.amount > 0);
