-- Why: a closed channel is sold, or given with a course or a show, and one function says who has it.
-- Code before this migration still works: it knows no channels.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

alter table channels add column with_course boolean not null default false; -- the course's students have it

-- A channel that comes with a show of its course.
create table channel_shows (
    channel_id uuid not null references channels on delete cascade,
    show_id uuid not null,
    primary key (channel_id, show_id)
);
create index on channel_shows (show_id);

-- A course's students on Stepik, with those who have left: leaving takes nothing away.
create function ever_enrolled(course bigint) returns table (user_id uuid, joined_at timestamptz, is_teacher boolean)
language sql stable as $$
    select s.user_id, coalesce(e.date_joined, e.first_seen_at), e.is_teacher
    from learning.v_enrolments e join accounts.v_students s using (stepik_user_id)
    where e.course_id = course
        and not exists (select from accounts.v_stepik_notes n where n.user_id = s.user_id and course <> all (n.courses))
$$;

-- Who has a course now, a row for each reason. In a course for buyers an enrolment counts only if it is older than
-- that rule, and a student's own end does not shorten a purchase: both as for lessons. A revoke ends the course once
-- staff have closed a lesson and no other is open.
create function holders_of_course(course bigint) returns table (user_id uuid, until timestamptz)
language sql stable as $$
    select h.user_id, t.until
    from (select e.user_id, o.access_until as until from telegram.ever_enrolled(course) e
            left join accounts.v_student_ends o on o.user_id = e.user_id and o.course_id = course
            where e.is_teacher or not exists (select from access.v_reserved_courses r
                where r.course_id = course and r.since <= e.joined_at)
        union all select user_id, until from access.v_entitlements
            where course_id = course and slice <> 'monitor' and since <= now()) h
    cross join lateral (select least(h.until,
        (select access_until from catalog.v_access_ends a where a.course_id = course)) as until) t
    where coalesce(t.until > now(), true)
        and not exists (select from access.v_lesson_decision d
            where d.user_id = h.user_id and d.course_id = course and d.reason = 'closed_by_hand'
                and not exists (select from access.v_lesson_decision o where o.user_id = d.user_id and o.course_id = course and o.open))
$$;

-- Who has a channel now, a row for each reason. PostgreSQL plans the function as a part of the query, so a condition
-- on channel_id or user_id makes it cheap. The bot's rights and a public name change nothing here.
--   why: product, course, show or staff; source: the id of the order, the course or the show
--   until: when the reason ends by itself; null: never
create function channel_rights() returns table (channel_id uuid, user_id uuid, why text, source text, until timestamptz)
language sql stable as $$
    select c.channel_id, b.user_id, 'product'::text, b.order_id::text, b.until
    from telegram.channels c join billing.v_bought_goods b on b.item_id = c.channel_id and b.course_id = c.course_id
    where b.since <= now() and coalesce(b.until > now(), true) and b.returned < b.quantity
    union all select c.channel_id, h.user_id, 'course', c.course_id::text, h.until
    from telegram.channels c cross join telegram.holders_of_course(c.course_id) h where c.with_course
    union all select g.channel_id, a.user_id, 'show', g.show_id::text, null
    from telegram.channel_shows g join tickets.v_admitted a using (show_id) where a.why in ('ticket', 'season')
    union all select g.channel_id, e.user_id, 'show', g.show_id::text, null -- a show that students need no ticket for
    from telegram.channel_shows g join tickets.v_shows s using (show_id) cross join telegram.ever_enrolled(s.course_id) e
    where s.state = 'announced' and s.audience = 'course' and (not s.is_online or s.places is null)
    union all select c.channel_id, r.user_id, 'staff', c.course_id::text, null
    from telegram.channels c join accounts.v_roles r on r.course_id = c.course_id or r.role = 'admin'
    where c.course_id is not null and r.role in ('author', 'admin')
    union all select c.channel_id, m.user_id, 'staff', c.course_id::text, null
    from telegram.channels c join accounts.v_team_members m using (course_id)
$$;
