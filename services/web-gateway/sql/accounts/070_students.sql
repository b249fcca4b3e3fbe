-- Views and functions over the tables of migrations/accounts/0007_students.sql.

-- Functions here read views of other schemas, which may be migrated later.
set local check_function_bodies = off;

-- Published: accounts without a Stepik ID, and the courses in which stepik-sync may search for their email. An account
-- that an author created is searched in that author's courses, any other in all courses. Staff are left out: they link
-- Stepik themselves.
create or replace view v_without_stepik as
    select u.id as user_id, u.email, u.updated_at,
        coalesce(u.created_by, '') not like 'user/%'
            or exists (select 1 from user_roles r where 'user/' || r.user_id = u.created_by and r.role = 'admin')
            as in_any_course,
        array(select r.course_id from user_roles r
               where 'user/' || r.user_id = u.created_by and r.role = 'author' and r.course_id is not null) as courses
    from users u
    where u.stepik_user_id is null and u.deleted_at is null and u.email like '%@%' and u.email not like '%.invalid'
       and not exists (select 1 from user_roles r where r.user_id = u.id);

-- What each request needs to know about the signed-in user.
create or replace view known_people as
    select u.id as user_id, u.email, u.first_name, u.last_name, u.locale, u.time_zone, u.deleted_at,
        array(select distinct r.role from user_roles r where r.user_id = u.id) as roles,
        array(select r.course_id from user_roles r where r.user_id = u.id and r.role = 'author') as courses,
        exists (select from second_factors f where f.user_id = u.id and f.confirmed_at is not null) as has_factor,
        case when exists (select from team_members m where m.user_id = u.id) then teams_of(u.id) else '{}' end as teams
    from users u;

-- Whether the user has ever signed in or linked an external account.
create or replace function has_signed_in(person uuid) returns boolean language plpgsql stable
set plan_cache_mode = force_generic_plan as $$
begin
    return exists (select from accounts.audit_log
        where target = 'user/' || person and action in ('session.start', 'identity.link'));
end $$;

-- The courses in which a Stepik ID entered by `actor` applies: for an author, their own courses. Null: all.
create or replace function author_course_scope(actor text) returns bigint[] language sql stable as $$
    select array(select course_id from accounts.user_roles where 'user/' || user_id = actor and role = 'author' order by 1)
    where accounts.acts_as_author(actor) $$;

-- Whether the person has one of the author's courses. In plpgsql, so that the query is planned only if a row needs it.
create or replace function is_student_of_author(author text, person uuid) returns boolean language plpgsql stable as $$
begin
    return exists (select from accounts.courses_of_student(person) c where c.course_id = any (accounts.author_course_scope(author)));
end $$;

-- Whether `created_by` still gives permissions. An author can write anybody's address, so after the owner's first
-- proof it does only while the owner has one of that author's courses.
create or replace function creator_has_access(u users) returns boolean language sql stable as $$
    select case when u.google_sub is null and coalesce(u.email_verified_at, u.stepik_verified_at, u.telegram_verified_at) is null then true
        else not accounts.acts_as_author(u.created_by) or accounts.is_student_of_author(u.created_by, u.id) end $$;

-- The contacts of a member of the staff. storage/student_scope.hpp explains the arguments. An author can give a course
-- to any address, so neither a manual grant nor one that depends on an entitlement counts: watching accepts the gift.
create or replace function students_in_scope(everybody boolean, courses bigint[], creator text) returns setof users
language sql stable as $$
    select * from accounts.users u where u.deleted_at is null and (everybody
        or exists (select from learning.v_enrollments e where e.stepik_user_id = u.stepik_user_id
            and e.course_id = any (courses) and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids)))
        or exists (select from accounts.v_contacts c where c.user_id = u.id and c.course_id = any (courses))
        or exists (select from accounts.lesson_views w where w.user_id = u.id and w.course_id = any (courses))
        -- Without `offset 0` (decision 109), one account that is not enrolled would make PostgreSQL hash all unlocks of
        -- the courses.
        or exists (select from accounts.v_unlocks k where k.user_id = u.id and k.course_id = any (courses)
            and k.entitled_by is null and k.request_id is null offset 0)
        -- Without IS TRUE, a null would not short-circuit, and the function's run time would reveal a hidden account.
        or ((u.created_by = creator or u.guest_course_ids && courses) is true and accounts.creator_has_access(u))) $$;

-- Those of `people` who are in the scope. Any daemon may call it, to link names (libs/site's contact_links.hpp).
create or replace function contacts_among(people uuid[], everybody boolean, courses bigint[], creator text)
returns table (user_id uuid, name text, email text) language plpgsql stable security definer set search_path = ''
set plan_cache_mode = force_generic_plan as $$
begin
    return query select u.id, trim(u.first_name || ' ' || u.last_name), u.email
    from accounts.students_in_scope(everybody, courses, creator) u where u.id = any (people);
end $$;

-- The name of one person, or '' if that is no contact of the reader. Null `courses`: the reader sees everybody.
create or replace function visible_name(person uuid, courses bigint[], creator text) returns text
language plpgsql stable security definer set search_path = '' as $$
declare
    full_name text := coalesce((select trim(first_name || ' ' || last_name) from accounts.users where id = person), '');
begin
    if full_name = '' or courses is null then
        return full_name;
    end if;
    return coalesce((select name from accounts.contacts_among(array[person], false, courses, creator)), '');
end $$;

-- Whether a contact is more than a buyer or a guest. Only then does the reader see more than the name and the email.
create or replace function is_own_student(u users, courses bigint[], creator text) returns boolean
language plpgsql stable set plan_cache_mode = force_generic_plan as $$
begin
    return (u.created_by is not distinct from creator and accounts.creator_has_access(u))
        or exists (select from learning.v_enrollments e where e.stepik_user_id = u.stepik_user_id and e.course_id = any (courses)
            and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids)))
        or exists (select from accounts.v_stepik_unlocks k where k.user_id = u.id and k.course_id = any (courses));
end $$;

-- Whether the reader sees the phone number and the Telegram username. A search must not match what the page hides.
create or replace function sees_contact_details(u users, courses bigint[], creator text) returns boolean
language plpgsql stable as $$
begin
    return accounts.is_own_student(u, courses, creator) and not accounts.is_unconfirmed_match(u);
end $$;

-- The people who have this Stepik ID, if the reader may see it.
create or replace function find_by_stepik_id(stepik_id bigint, everybody boolean, courses bigint[], creator text) returns uuid[]
language plpgsql stable strict set plan_cache_mode = force_generic_plan as $$
begin
    return array(select u.id from accounts.users u
        where (u.stepik_user_id = stepik_id or not everybody and u.pending_stepik_user_id = stepik_id)
            and (everybody or accounts.is_own_student(u, courses, creator)));
end $$;

-- The people whose phone number the reader may see, and ends in the query's seven or more digits. Comparing endings
-- needs no country: only the prefixes for dialling are dropped, which are zeros, or the 8 and 810 of the former USSR.
create or replace function find_by_phone(query text, everybody boolean, courses bigint[], creator text) returns uuid[]
language plpgsql stable strict set plan_cache_mode = force_generic_plan as $$
declare
    digits text := regexp_replace(normalize(query, nfkc), '\(0\)|[^0-9]', '', 'g');
begin
    if length(digits) < 7 or query like '%@%' then
        return '{}';
    end if;
    if query not like '%+%' then
        digits := regexp_replace(digits, '^(0+|810(?=\d{11})|80?(?=\d{9}))', '');
    end if;
    return array(select u.id from accounts.users u where right(u.phone, 7) = right(digits, 7) and u.phone like '%' || digits
        and (everybody or accounts.sees_contact_details(u, courses, creator)));
end $$;

-- The list of contacts, narrowed by `query` unless that is null. `stepik_id` is the query as a Stepik ID, if it is one.
create or replace function listed_students_in_scope(everybody boolean, courses bigint[], creator text, query text, stepik_id bigint)
returns setof users language sql stable as $$
    select * from accounts.students_in_scope(everybody, courses, creator) u
    where (query is null or accounts.search_matches(u.search_key, query) and (everybody or u.key_without_username is null
                or accounts.search_matches(u.key_without_username, query) or accounts.sees_contact_details(u, courses, creator))
            or u.id = any ((select accounts.find_by_phone(query, everybody, courses, creator))::uuid[])
            or u.id = any ((select accounts.find_by_stepik_id(stepik_id, everybody, courses, creator))::uuid[]))
        and u.id <> all (array(select t.user_id from accounts.v_test_accounts t)) $$;

-- Courses in which the person learns, has earned a video by learning, or has bought something. What others only gave
-- doesn't count: otherwise any author could, by an invitation, take away the own author's right to restore the
-- student's access.
create or replace function courses_of_student(person uuid) returns table (course_id bigint) language sql stable as $$
    select e.course_id from accounts.v_user_enrollments e where e.user_id = person
    union select k.course_id from accounts.v_stepik_unlocks k where k.user_id = person
    union select unnest(d.courses) from accounts.v_personal_data d where d.user_id = person $$;

-- Each student of a course with the last lesson that they have passed, by its position in the course (0: none), and
-- whether they have been inactive for two weeks.
create or replace function furthest_lessons(course bigint)
returns table (stepik_user_id bigint, date_joined timestamptz, last_viewed timestamptz, lesson_id bigint, is_gone boolean)
language sql stable as $$
    with last_first as materialized (
            select array_agg(lesson_id order by module_position desc, lesson_position desc, lesson_id desc) as lessons
            from learning.v_structure where course_id = course and not is_removed and gradable_steps > 0),
        passes as (select stepik_user_id, array_agg(lesson_id) as lessons from learning.v_lesson_state
            where course_id = course and passed group by stepik_user_id),
        -- Most students pass lessons in order, so there are few different sets of passes. Each is searched once.
        far as materialized (select array_agg(stepik_user_id) as students, (
                select id from unnest((select lessons from last_first)) with ordinality l (id, ordinal)
                where id = any (p.lessons) order by ordinal limit 1) as lesson_id
            from passes p group by p.lessons)
    select e.stepik_user_id, e.date_joined, e.last_viewed, coalesce(f.lesson_id, 0),
        greatest(coalesce(e.last_viewed, e.date_joined, e.first_seen_at), w.ended_at) < now() - interval '14 days'
    from accounts.v_counted_enrollments e left join accounts.student_waits w using (course_id, stepik_user_id)
    left join (select unnest(students) as stepik_user_id, lesson_id from far) f using (stepik_user_id)
    where e.course_id = course $$;

-- The lessons still unlocked for students who have left their course. Lessons that were locked or reset since are
-- excluded, even before boomstream-grant processes the request. Purchases are kept.
create or replace function former_student_lessons() returns table (user_id uuid, course_id bigint, left_at timestamptz, lesson_id bigint)
language sql stable as $$
    select u.id, e.course_id, e.left_at, g.lesson_id from learning.v_enrollments e
    cross join lateral (select id from accounts.users where stepik_user_id = e.stepik_user_id and deleted_at is null
        union all -- unlinking does not hide a student
        select o.id from accounts.former_stepik_links f join accounts.users o on o.id = f.user_id
        where f.stepik_user_id = e.stepik_user_id and not exists (select from learning.v_enrollments n
            where (n.course_id, n.stepik_user_id) = (e.course_id, o.stepik_user_id))) u
    join access.v_grants g on g.user_id = u.id and g.course_id = e.course_id and g.state <> 'revoked'
    where e.left_at is not null and g.revoked_by is null
        and coalesce((select access_until from accounts.student_expiries o where (o.user_id, o.course_id) = (u.id, e.course_id)),
            (select access_until from catalog.v_access_expiries c where c.course_id = e.course_id), 'infinity') > now()
        and not exists (select from access.v_entitlements b where b.user_id = u.id and b.course_id = g.course_id
            and coalesce(b.lesson_id, g.lesson_id) = g.lesson_id and coalesce(b.until > now(), true))
        and coalesce((select r.kind = 'grant' from accounts.v_manual_requests r
            where (r.user_id, r.course_id, r.lesson_id) = (u.id, g.course_id, g.lesson_id) and r.undone_at is null
                and r.requested_at > e.left_at order by r.requested_at desc limit 1), true) $$;

-- `stepik_user_id` is the account's, if that counts in the course.
create or replace view v_course_closures as
    select user_id, course_id, message_to_student, closed_at,
        case when coalesce(course_id = any (u.stepik_id_scope_course_ids), true) then u.stepik_user_id end as stepik_user_id
    from course_closures left join users u on u.id = user_id;

-- Passes that no first sweep found, in courses that are not closed for the student. The index feed_passes has the same
-- first condition.
create or replace view fresh_passes as
    select event_id, stepik_user_id, course_id, lesson_id, recorded_at from event_log e
    where type = 'lesson_passed' and event->'data'->>'backfill' = 'false' and not exists (select from v_course_closures k
        where (k.course_id, k.stepik_user_id) = (e.course_id, e.stepik_user_id));

-- An import with the numbers of its rows, and of the accounts that the importer has made for them.
create or replace view import_summaries as
    select counted.*, i.* from imports i cross join lateral (
        select count(*) as total, count(*) filter (where r.outcome = 'new') as waiting,
            count(*) filter (where r.outcome = 'created') as created,
            count(*) filter (where r.outcome = 'known') as known,
            count(*) filter (where r.outcome = 'fills') as fills,
            count(*) filter (where r.outcome = 'filled') as filled,
            count(*) filter (where r.outcome = 'refused') as refused,
            count(u.id) as people, count(u.stepik_user_id) as linked
        from import_rows r left join users u on lower(u.email) = lower(r.email) and u.created_by = 'user/' || i.user_id
            and r.outcome in ('created', 'filled', 'known') and i.state <> 'previewed'
            -- The CASE is always true. It keeps the planner from calling the function for all accounts before the join.
            and case when r.line is not null then creator_has_access(u) end
        where r.import_id = i.import_id) counted;

-- Whether a session or link that `lender` issued still opens the account. An author's does until the account has a role
-- or a course of somebody else's. In plpgsql, so that the session lookup, which runs for every request, does not have
-- to plan this query.
create or replace function may_issue_sign_in(lender text, person uuid) returns boolean language plpgsql stable as $$
begin
    return not accounts.is_only_author(lender)
        or (not exists (select from accounts.user_roles where user_id = person)
            and array(select c.course_id from accounts.courses_of_student(person) c where c.course_id is not null)
                <@ accounts.sign_in_link_courses(lender));
end $$;

-- Sessions in which only `courses` may be bought, because their author has access to the account: the author's code or
-- link began the session, or the author made the account and nobody has chosen a sign-in method since.
create or replace view v_delegated_sessions as
    select s.session_id, array(select r.course_id from user_roles r
            where 'user/' || r.user_id = coalesce(s.delegated_by, u.created_by) and r.role = 'author'
        union select m.course_id from v_team_members m
            where 'user/' || m.user_id = s.delegated_by and 'sign_in_links' = any (m.permissions)) as courses
    from sessions s join users u on u.id = s.user_id
    where s.delegated_by is not null or (s.signed_in_by in ('code', 'staff_link') and u.created_by like 'user/%'
        and coalesce(u.email_verified_at, u.email_sign_in_disabled_at, u.stepik_verified_at, u.telegram_verified_at) is null
        and u.google_sub is null and not exists (select from password_hashes p where p.user_id = u.id)
        and not exists (select from user_roles r
            where r.user_id = u.id or ('user/' || r.user_id = u.created_by and r.role not in ('author', 'member'))));

-- The courses in which `actor` may restore students' access, as their author or by team permission.
create or replace function sign_in_link_courses(actor text) returns bigint[] language sql stable as $$
    select array(select course_id from accounts.user_roles where 'user/' || user_id = actor and role = 'author'
        union select course_id from accounts.v_team_members
        where 'user/' || user_id = actor and 'sign_in_links' = any (permissions)) $$;

create or replace view v_at_risk_students as select risk_type, course_id, stepik_user_id from at_risk_students;

create or replace view v_student_waits as select course_id, stepik_user_id, began_at, ended_at from student_waits;

create or replace view v_student_expiries as select user_id, course_id, access_until from student_expiries;

create or replace view v_invitation_emails as select invitee_id, sent_at from invitation_emails;

-- Whether only a Stepik ID entered by an author ties the account's owner to that author's courses. The owner confirms
-- the ID by verifying it, by buying there, or by watching there after the first proof: before the proof the author
-- could have watched. In plpgsql, so that only the rows that need it pay for it. An author must not gain a student by
-- entering a stranger's address beside a Stepik ID that the author controls.
create or replace function is_unconfirmed_match(u users) returns boolean language plpgsql stable as $$
begin
    if u.stepik_user_id is null or u.stepik_id_scope_course_ids is null or u.stepik_verified_at is not null
        or (u.google_sub is null and coalesce(u.email_verified_at, u.telegram_verified_at) is null) then
        return false;
    end if;
    return not exists (select from accounts.lesson_views w where w.user_id = u.id and w.course_id = any (u.stepik_id_scope_course_ids)
            and w.last_at > coalesce(least(u.email_verified_at, u.email_sign_in_disabled_at, u.telegram_verified_at), '-infinity'))
        and not exists (select from accounts.v_personal_data d where d.user_id = u.id and d.courses && u.stepik_id_scope_course_ids);
end $$;
