-- Why: statements are written whole, so that they can be pasted into psql. What several of them must agree on stands
-- here. The planner inlines the functions that return rows, and words_of: keep them `language sql`, not volatile, not
-- strict, one SELECT each.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- What each request needs to know of whoever has signed in.
create view known_people as
    select u.id as user_id, u.email, u.first_name, u.last_name, u.locale, u.time_zone, u.deleted_at,
        array(select distinct r.role from user_roles r where r.user_id = u.id) as roles,
        array(select r.course_id from user_roles r where r.user_id = u.id and r.role = 'author') as courses,
        exists (select from second_factors f where f.user_id = u.id and f.confirmed_at is not null) as has_factor
    from users u;

-- What a person is found by: e-mail, name (either order) and Telegram name, each behind a blank. The index
-- users_by_words is on the same expression.
create function words_of(u users) returns text language sql immutable as $$
    select ' ' || u.email || E' \n ' || u.first_name || ' ' || u.last_name || ' ' || u.first_name || E' \n '
        || u.telegram_username $$;

-- Whether the person has come in at least once: has signed in, or linked an account elsewhere.
create function has_come_in(person uuid) returns boolean language sql stable as $$
    select exists (select from accounts.audit_log
        where target = 'user/' || person and what in ('session.start', 'identity.link')) $$;

-- Whether `actor` (as the audit log and users.created_by name one) is a person and no admin. Null is nobody.
create function acts_as_author(actor text) returns boolean language sql stable as $$
    select coalesce(actor, '') like 'user/%'
        and not exists (select from accounts.user_roles where 'user/' || user_id = actor and role = 'admin') $$;

-- Where a Stepik number counts that `actor` writes down: an author's word is good for their own courses. Null:
-- everywhere.
create function courses_of_note(actor text) returns bigint[] language sql stable as $$
    select array(select course_id from accounts.user_roles where 'user/' || user_id = actor and role = 'author' order by 1)
    where accounts.acts_as_author(actor) $$;

-- The accounts that a member of the staff sees. storage/student_scope.hpp explains the arguments.
create function students_in_scope(everybody boolean, courses bigint[], creator text) returns setof users
language sql stable as $$
    select * from accounts.users u where u.deleted_at is null and (everybody or u.created_by = creator
        or exists (select from learning.v_enrolments e where e.stepik_user_id = u.stepik_user_id
            and e.course_id = any (courses) and (u.stepik_courses is null or e.course_id = any (u.stepik_courses)))
        or exists (select from access.v_grants g where g.user_id = u.id and g.course_id = any (courses))) $$;

-- Courses in which the person learns, has earned a video by learning, or has bought something. What others only gave
-- doesn't count: with an invitation an author could else keep the student's own author from helping.
create function courses_of_student(person uuid) returns table (course_id bigint) language sql stable as $$
    select e.course_id from accounts.users u join learning.v_enrolments e using (stepik_user_id)
    where u.id = person and (u.stepik_courses is null or e.course_id = any (u.stepik_courses))
    union select g.course_id from access.v_grants g
    where g.user_id = person and g.entitled_by is null and g.cause not in ('manual', 'always')
    union select unnest(d.courses) from accounts.v_personal_data d where d.user_id = person $$;

-- Each student of a course with the last lesson that they have passed, by its place in the course (0: none), and
-- whether they have been away for two weeks.
create function furthest_lessons(course bigint)
returns table (stepik_user_id bigint, date_joined timestamptz, last_viewed timestamptz, lesson_id bigint, is_gone boolean)
language sql stable as $$
    with places as materialized (
            select lesson_id, row_number() over (order by module_position, lesson_position, lesson_id) as nth
            from learning.v_structure where course_id = course and not vanished and gradable_steps > 0),
        far as materialized (select l.stepik_user_id, max(p.nth) as nth from learning.v_lesson_state l
            join places p using (lesson_id) where l.course_id = course and l.passed group by l.stepik_user_id)
    select e.stepik_user_id, e.date_joined, e.last_viewed, coalesce(p.lesson_id, 0),
        coalesce(e.last_viewed, e.date_joined, e.first_seen_at) < now() - interval '14 days'
    from learning.v_enrolments e left join far f using (stepik_user_id) left join places p on p.nth = f.nth
    where e.course_id = course and e.left_at is null and not e.is_teacher $$;

-- The lessons that are still open to students who have left their course. What was closed just now counts no more,
-- whether or not boomstream-grant has heard of it. What somebody bought stays theirs.
create function open_to_leavers() returns table (user_id uuid, course_id bigint, left_at timestamptz, lesson_id bigint)
language sql stable as $$
    select u.id, e.course_id, e.left_at, g.lesson_id from learning.v_enrolments e
    join accounts.users u on u.stepik_user_id = e.stepik_user_id and u.deleted_at is null
    join access.v_grants g on g.user_id = u.id and g.course_id = e.course_id and g.state <> 'revoked'
    where e.left_at is not null and g.revoked_by is null
        and not exists (select from access.v_entitlements b where b.user_id = u.id and b.course_id = g.course_id
            and coalesce(b.lesson_id, g.lesson_id) = g.lesson_id and coalesce(b.until > now(), true))
        and not exists (select from accounts.requests r where r.user_id = u.id and r.course_id = g.course_id
            and r.lesson_id = g.lesson_id and r.batch_id is not null and r.kind = 'revoke' and r.undone_at is null
            and r.requested_at > now() - interval '1 minute') $$;

-- Passes that no first sweep found. The index feed_passes has the same condition.
create view fresh_passes as
    select event_id, stepik_user_id, course_id, lesson_id, recorded_at from feed
    where type = 'lesson_passed' and event->'data'->>'backfill' = 'false';

-- An import with the numbers of its rows, and of the accounts that the importer has made for them.
create view import_summaries as
    select i.*, counted.* from imports i cross join lateral (
        select count(*) as total, count(*) filter (where r.outcome = 'new') as waiting,
            count(*) filter (where r.outcome = 'created') as created,
            count(*) filter (where r.outcome = 'known') as known,
            count(*) filter (where r.outcome = 'fills') as fills,
            count(*) filter (where r.outcome = 'filled') as filled,
            count(*) filter (where r.outcome = 'refused') as refused,
            count(u.id) as people, count(u.stepik_user_id) as linked
        from import_rows r left join users u on lower(u.email) = lower(r.email) and u.created_by = 'user/' || i.user_id
            and r.outcome in ('created', 'filled', 'known') and i.state <> 'looked_at'
        where r.import_id = i.import_id) counted;
