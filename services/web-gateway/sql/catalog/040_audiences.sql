-- The audiences of the core, and the one function that finds the members of any audience.
-- They belong to `accounts`, but need the tables of `catalog`, which is migrated later.

-- The students whose own date outlasts their course's.
create or replace view extended_access as
    select own.* from accounts.student_expiries own join courses c using (course_id) where own.access_until > c.access_until;

-- Each access that ends by itself and is not continued by another or by a subscription. `kind` is student or
-- entitlement. The end of goods, such as a homework package, leaves the course open. A canary's entitlements are trials
-- of a few minutes.
create or replace view accounts.personal_access_ends as
    select e.kind, e.cause, e.user_id, e.course_id, e.until
    from (select 'student' as kind, '' as cause, user_id, course_id, null::bigint as lesson_id, access_until as until
            from accounts.student_expiries
        union all select 'entitlement', coalesce(cause, ''), user_id, course_id, lesson_id, until
            from access.v_entitlements where source is distinct from 'canary'
                and not exists (select from accounts.v_renewing_orders where order_id::text = source)) e
    join courses c using (course_id)
    left join accounts.student_expiries own using (user_id, course_id)
    cross join lateral (select case when own.access_until > c.access_until then own.access_until else c.access_until end as until) latest
    where coalesce(e.until <= latest.until, true) and not exists (
        select from access.v_entitlements n where n.user_id = e.user_id and n.course_id = e.course_id
            and (e.until <= c.access_until or c.access_until is null or e.until < latest.until)
            and (n.lesson_id is null or n.lesson_id = e.lesson_id) and n.since <= e.until and coalesce(n.until > e.until, true));

-- Each enrolled student who has not finished, with the lesson that follows the furthest one passed.
create or replace function accounts.stopped_students(course bigint) returns table (stepik_user_id bigint, lesson_id bigint)
language sql stable as $$
    select f.stepik_user_id, l.lesson_id from accounts.furthest_lessons(course) f
    join (select lesson_id, lag(lesson_id, 1, 0::bigint) over (order by module_position, lesson_position, lesson_id) as previous
        from learning.v_structure where course_id = course and not is_removed and gradable_steps > 0) l
        on l.previous = f.lesson_id $$;

-- The lessons whose tasks have opened, on Stepik and in the author's calendar. `opened_at` is -infinity without a date.
create or replace view opened_lessons as
    select course_id, lesson_id, module_position, lesson_position, opened_at, coalesce(closes_at <= now(), false) as is_closed
    from learning.v_structure s
    cross join lateral (select greatest('-infinity', begins_at, (select not_before from unlock_dates d
        where d.course_id = s.course_id and (scope, scope_id) in (('lesson', s.lesson_id), ('module', s.module_id))
        order by scope = 'module' limit 1)) as opened_at) dated
    left join (select course_id, lesson_id, true as is_disabled from learning.v_disabled_lessons) disabled using (course_id, lesson_id)
    where not is_removed and gradable_steps > 0 and is_disabled is null and opened_at <= now();

-- The students who have passed all lessons of a course but one. Each of them has passed one of the last two lessons, so
-- nobody else's passes are counted. The remaining lesson can be solved now: student_waits alone would be a minute late.
-- `offset 0` keeps the costly count out of the subquery, so that it runs once for each student (decision 109).
create or replace function accounts.finishing_students(course bigint) returns table (stepik_user_id bigint) language sql stable as $$
    with lessons as materialized (
        select * from learning.v_structure where course_id = course and not is_removed and gradable_steps > 0)
    select stepik_user_id from (
        select distinct stepik_user_id from learning.v_lesson_state where course_id = course and passed and lesson_id = any (
            array(select lesson_id from lessons order by module_position desc, lesson_position desc limit 2)) offset 0) far
    where (select count(*) - 1 from lessons) = (
        select count(*) filter (where l.lesson_id in (select lesson_id from lessons)) from learning.v_lesson_state l
        where l.course_id = course and l.stepik_user_id = far.stepik_user_id and l.passed)
      and not array(select lesson_id from catalog.opened_lessons where course_id = course and not is_closed)
        <@ array(select l.lesson_id from learning.v_lesson_state l where l.course_id = course
            and l.stepik_user_id = far.stepik_user_id and (l.passed or l.in_review_since is not null))
      and not exists (select from accounts.student_waits w
        where w.course_id = course and w.stepik_user_id = far.stepik_user_id and w.ended_at > now()) $$;

-- The lesson that holds a student up: the first that is begun and not passed, or else the first that is not passed.
-- Lessons that wait for a review or are not open on Stepik come last.
create or replace function accounts.blocking_lesson(course bigint, student bigint)
returns table (lesson_id bigint, module_id bigint, lesson_title text, steps_passed integer, steps_total integer)
language sql stable as $$
    select s.lesson_id, s.module_id, coalesce(nullif(s.lesson_title, ''), s.lesson_id::text), coalesce(l.steps_passed, 0),
        coalesce(l.steps_total, s.gradable_steps)
    from learning.v_structure s left join learning.v_lesson_state l
        on l.course_id = course and l.stepik_user_id = student and l.lesson_id = s.lesson_id
    where s.course_id = course and not s.is_removed and s.gradable_steps > 0 and l.passed is not true
    order by (l.in_review_since is not null or s.begins_at > now() or s.closes_at <= now()) is true,
        coalesce(l.steps_passed, 0) = 0, s.module_position, s.lesson_position limit 1 $$;

create or replace view accounts.v_own_audiences as
    select kind, null::uuid as item_id, null::bigint as number, course_id, array[course_id] as guarded_by, '' as title,
        0::bigint as position
    from courses, unnest('{contacts, students, enrolled, stuck, away, finishing, active, quiet, expiring, former}'::text[]) kind
    union all
    select 'unconnected', null, null, course_id, array[course_id], '', 0 from learning.v_token_courses
    union all
    select kind, null, lesson_id, course_id, array[course_id], coalesce(nullif(lesson_title, ''), lesson_id::text),
        course_id * 1000000 + module_position * 1000 + lesson_position
    from learning.v_structure, unnest('{passed, unpassed, stopped_at}'::text[]) kind
    where not is_removed and gradable_steps > 0;

-- Enrolled students whose access has not ended. The `greatest(…) <> now()` means `until > now()`. Written with ">", the
-- planner would estimate that only a third of the rows match.
create or replace view accounts.current_enrollments as
    select * from accounts.v_user_enrollments
    where not is_teacher and left_at is null and greatest(coalesce(until, 'infinity'), now()) <> now()
        and user_id <> all (array(select t.user_id from accounts.v_test_accounts t));

-- For audience_members() alone, which explains the arguments.
create or replace function accounts.audience_candidates(of_kind text, of_item uuid, of_number bigint, in_courses bigint[],
    everybody boolean, creator text) returns table (user_id uuid, course_id bigint)
language plpgsql stable set plan_cache_mode = force_generic_plan set jit = off as $$
#variable_conflict use_column
begin
    case of_kind
    when 'contacts' then
        -- With several courses, a message needs to know whose contact each person is.
        return query select u.id, c.course_id from accounts.students_in_scope(everybody, in_courses, creator) u
            left join (select user_id, course_id from accounts.v_user_enrollments
                union all select user_id, course_id from accounts.v_contacts) c
                on c.user_id = u.id and c.course_id = any (in_courses) and cardinality(in_courses) > 1
            where u.id <> all (array(select t.user_id from accounts.v_test_accounts t));
    when 'students' then
        return query select user_id, course_id from accounts.v_course_students
            where course_id = any (in_courses) and not is_teacher and greatest(coalesce(until, 'infinity'), now()) <> now()
                and user_id <> all (array(select t.user_id from accounts.v_test_accounts t));
    when 'enrolled' then
        return query select user_id, course_id from accounts.current_enrollments where course_id = any (in_courses);
    when 'stuck' then
        return query select user_id, course_id from accounts.current_enrollments
            join accounts.at_risk_students using (course_id, stepik_user_id)
            where course_id = any (in_courses) and risk_type = 'stuck';
    when 'away' then
        return query select user_id, course_id from accounts.current_enrollments e
            join accounts.at_risk_students using (course_id, stepik_user_id)
            where course_id = any (in_courses) and risk_type = 'away' and not exists (select from accounts.v_user_enrollments o
                where o.course_id = any (in_courses) and o.stepik_user_id = e.stepik_user_id and o.left_at is null
                    and not o.is_teacher and o.last_viewed >= now() - interval '14 days');
    when 'finishing' then
        return query select user_id, course_id from unnest(in_courses) c (course_id)
            cross join accounts.finishing_students(c.course_id) join accounts.current_enrollments using (course_id, stepik_user_id)
            where course_id = any (in_courses);
    when 'active' then
        return query select user_id, course_id from accounts.current_enrollments
            where course_id = any (in_courses) and last_viewed > now() - interval '7 days';
    when 'quiet' then
        return query select user_id, course_id from accounts.current_enrollments
            left join accounts.student_waits w using (course_id, stepik_user_id)
            where course_id = any (in_courses)
                and greatest(coalesce(last_viewed, since), w.ended_at) < now() - of_number * interval '1 day';
    when 'passed' then
        return query select user_id, course_id from accounts.current_enrollments e
            where course_id = any (in_courses) and exists (select from learning.v_lesson_state l
                where (l.course_id, l.lesson_id, l.stepik_user_id) = (e.course_id, of_number, e.stepik_user_id) and l.passed
                    and l.course_id = any (in_courses));
    when 'unpassed' then
        return query select user_id, course_id from accounts.current_enrollments e
            where course_id = any (in_courses) and not exists (select from learning.v_lesson_state l
                where (l.course_id, l.lesson_id, l.stepik_user_id) = (e.course_id, of_number, e.stepik_user_id) and l.passed
                    and l.course_id = any (in_courses));
    when 'stopped_at' then
        for i in 1 .. cardinality(in_courses) loop
            return query select user_id, course_id from accounts.v_user_enrollments where course_id = in_courses[i]
                and stepik_user_id = any (array(select s.stepik_user_id from accounts.stopped_students(in_courses[i]) s
                    where s.lesson_id = of_number));
        end loop;
    when 'unconnected' then
        return query select user_id, course_id from accounts.v_user_enrollments
            join learning.v_unconnected_students using (course_id, stepik_user_id) where course_id = any (in_courses);
    when 'former' then
        return query select distinct user_id, course_id from accounts.former_student_lessons()
            where course_id = any (in_courses);
    when 'expiring' then
        return query select user_id, course_id from (
                select user_id, course_id, until from accounts.personal_access_ends
                union all select distinct g.user_id, course_id, c.access_until
                from catalog.courses c join access.v_grants g using (course_id) where g.state = 'confirmed'
                    and (g.user_id, course_id) not in (select user_id, course_id from catalog.extended_access)) e
            join accounts.v_students using (user_id)
            where course_id = any (in_courses) and until > now() and until <= now() + of_number * interval '1 day';
    else
        -- Two statements, because a kept plan cannot use an index for "of_item is null or item_id = of_item".
        if of_item is null then
            return query select user_id, course_id from accounts.v_audience_members join accounts.v_students using (user_id)
                where kind = of_kind and course_id = any (in_courses);
        else
            return query select user_id, course_id from accounts.v_audience_members join accounts.v_students using (user_id)
                where kind = of_kind and course_id = any (in_courses) and item_id = of_item;
        end if;
    end case;
end $$;

-- The people of one kind of audience in these courses, some of them several times. `everybody` and `creator` are those of
-- students_in_scope(). The caller has checked the reader's rights (libs/site/src/audience.cpp).
-- A student is in no audience of a course that is closed for them. Only `contacts` keeps them, because staff list it.
-- It runs as its owner, as a view does, and for the roles that may read v_audiences.
create or replace function accounts.audience_members(of_kind text, of_item uuid, of_number bigint, in_courses bigint[],
    everybody boolean, creator text) returns table (user_id uuid, course_id bigint)
language plpgsql stable security definer set search_path = '' set plan_cache_mode = force_generic_plan as $$
#variable_conflict use_column
begin
    if not has_table_privilege(session_user, 'accounts.v_audiences', 'select') then
        raise insufficient_privilege;
    end if;
    return query select * from accounts.audience_candidates(of_kind, of_item, of_number, in_courses, everybody, creator)
        where of_kind = 'contacts' or (user_id, course_id) not in (select user_id, course_id from accounts.course_closures);
end $$;

-- The courses in which a person has asked for something free, such as a ticket, since proving the account. Before that,
-- the author who made the account could have asked.
create or replace view accounts.v_accepted_courses as
    select a.user_id, a.course_id from accounts.v_acceptances a join accounts.users u on u.id = a.user_id
    where a.accepted_at > least(u.email_verified_at, u.telegram_verified_at, u.stepik_verified_at);
