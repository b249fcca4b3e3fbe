-- Why: pages, the door and reminders agree on what a ticket is, what its holder may do, and who is admitted.

set local check_function_bodies = off;

create view ticket_facts as
    select t.ticket_id, t.number, t.show_id, s.number as show_number, s.title as show_title, s.course_id, s.starts_at,
        s.ends_at, t.kind_id, k.number as kind_number, k.title as kind_title, t.order_id, t.nth, t.buyer_id, t.holder_id,
        t.holder_name, t.issue, t.state, t.created_at, c.scanned_at, s.state = 'cancelled' as is_cancelled,
        t.offer_hash is not null and m.may_hand_over as is_offered, t.request, m.may_hand_over,
        u.is_unused and t.request = '' and (s.starts_at > now() or s.state = 'cancelled') as may_give_back
    from tickets t
    join shows s using (show_id)
    join kinds k using (kind_id)
    cross join lateral (select min(scanned_at) as scanned_at from scans where ticket_id = t.ticket_id and is_let_in) c
    cross join lateral (select t.state = 'valid' and c.scanned_at is null as is_unused) u
    cross join lateral (select u.is_unused and not k.is_pass and s.state = 'announced' and s.ends_at > now()
        as may_hand_over) m;

-- Runs as its owner, as a view does: a view here can't name those of other slices, which may be migrated later.
create function admitted_by_course(course bigint, audience text) returns table (user_id uuid, why text)
language sql stable security definer set search_path = tickets, pg_temp as $$
    select user_id, 'staff' from accounts.v_roles where course_id = course and role = 'author'
    union select user_id, 'staff' from accounts.v_team_members where course_id = course
    union all select user_id, 'course' from students_of_course(course) where audience = 'course'
$$;

-- A person may have several rows. `why` is ticket, course or staff.
create view v_admitted as
    select t.show_id, t.holder_id as user_id, 'ticket' as why
    from tickets t join shows s using (show_id) where t.state = 'valid' and t.holder_id is not null and s.state = 'announced'
    union all select s.show_id, a.user_id, a.why
    from shows s cross join admitted_by_course(s.course_id, s.audience) a where s.state = 'announced';
