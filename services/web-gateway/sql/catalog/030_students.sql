-- Who is a student of a course, and how far a student has come. All daemons read these definitions.
-- They belong to `accounts`, but need the tables of `catalog`, which is migrated later.

-- The Stepik enrollments of each account, including past ones. A Stepik ID that an author entered counts in that
-- author's courses only. In a course for buyers, an enrollment gives access only if it is older than that rule.
-- Without such a rule `r.since` is null, and `coalesce` lets every enrollment count.
create or replace view accounts.v_user_enrollments as
    select e.course_id, u.id as user_id, e.stepik_user_id, e.is_teacher, e.left_at, e.last_viewed, t.since, t.until,
        coalesce(t.until > now(), true) and (e.is_teacher or coalesce(t.since < r.since, r.since is null)) as has_access
    from learning.v_enrollments e
    join accounts.users u on u.stepik_user_id = e.stepik_user_id and u.deleted_at is null
        and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids))
    left join courses c on c.course_id = e.course_id
    left join accounts.student_expiries own on own.user_id = u.id and own.course_id = e.course_id
    left join accounts.course_closures closure on closure.user_id = u.id and closure.course_id = e.course_id
    left join (select course_id, min(since) as since from access.v_reserved_courses group by course_id) r
        on r.course_id = e.course_id
    cross join lateral (select coalesce(e.date_joined, e.first_seen_at) as since,
        least(coalesce(own.access_until, c.access_until), closure.closed_at) as until) t;

-- The enrollments that count in figures and rankings, with or without an account: not those of teachers, of former
-- students, and of students for whom the course is closed.
create or replace view accounts.v_counted_enrollments as
    select course_id, stepik_user_id, date_joined, first_seen_at, last_viewed from learning.v_enrollments e
    where left_at is null and not is_teacher and not exists (select from accounts.v_course_closures k
        where (k.course_id, k.stepik_user_id) = (e.course_id, e.stepik_user_id));

-- A student is enrolled on Stepik, or has an entitlement to the whole course. There is a row for each reason.
--   until: when access ends by itself, or was closed. As for lessons, a student's own expiry replaces the course's,
--     but does not shorten an entitlement.
--   has_access: the student may use what comes with the course, such as its live lessons and its channel.
--   has_accepted: the person has paid, or has asked for access or watched a video since proving the account. An author
--     can give a course to any address, so an entitlement alone lifts no limit on messages. False for enrollments.
-- PostgreSQL pushes no join condition into this union: filter it by constants, or in a subquery that runs for each row.
-- `offset 0` keeps each `exists` a lookup of one person instead of a hash of all (decision 109).
create or replace view accounts.v_course_students as
    select course_id, user_id, stepik_user_id, true as is_enrolled, is_teacher, since, until, last_viewed, has_access,
        false as has_accepted
    from accounts.v_user_enrollments where left_at is null
    union all
    select t.course_id, t.user_id, null, false, false, t.since, least(t.until, latest.until, closure.closed_at), null,
        coalesce(latest.until > now(), true) and closure.closed_at is null,
        exists (select from accounts.v_buyers b where b.user_id = t.user_id and b.course_id = t.course_id offset 0)
            or exists (select from accounts.v_acceptances a where a.user_id = t.user_id and a.course_id = t.course_id
                and a.accepted_at > least(u.email_verified_at, u.telegram_verified_at, u.stepik_verified_at) offset 0)
            or exists (select from accounts.lesson_views w where w.user_id = t.user_id and w.course_id = t.course_id
                and w.last_at > least(u.email_verified_at, u.telegram_verified_at, u.stepik_verified_at))
    from access.v_entitlements t join accounts.users u on u.id = t.user_id and u.deleted_at is null
    left join courses c on c.course_id = t.course_id
    left join accounts.course_closures closure on closure.user_id = t.user_id and closure.course_id = t.course_id
    left join accounts.student_expiries own on own.user_id = t.user_id and own.course_id = t.course_id
    cross join lateral (select case when own.access_until > c.access_until then own.access_until else c.access_until end as until) latest
    where t.lesson_id is null and t.since <= now() and (t.until is null or t.until > now())
        and t.source is distinct from 'canary';

-- In plpgsql, so that the home page of a person without blocks starts none of these scans.
create or replace function accounts.unwanted_courses(person uuid, sender text) returns setof bigint
language plpgsql stable security definer rows 1 set search_path = '' as $$
begin
    return query
    select course_id from catalog.courses where sender = 'course/' || course_id
    union select course_id from accounts.user_roles where role = 'author' and sender = 'user/' || user_id
    except select course_id from accounts.v_user_enrollments where user_id = person
    except select course_id from accounts.v_buyers where user_id = person
    except select course_id from accounts.v_acceptances where user_id = person;
end $$;

-- The courses of blocked senders, unless the person has chosen them. Their gifts stay out of "Now and next".
create or replace view accounts.v_unwanted_courses as
    select r.user_id, c.course_id from accounts.blocked_senders r, accounts.unwanted_courses(r.user_id, r.sender) c (course_id);

-- In plpgsql, so that the pages of all other people start none of these scans. A lookup that found somebody is pending
-- until web-gateway has decided on it. In a course without a gradebook, the student has to connect Stepik anyway.
create or replace function accounts.pending_email_matches(person uuid) returns setof bigint
language plpgsql stable security definer rows 1 set search_path = '' as $$
begin
    return query
    select c.course_id from accounts.v_without_stepik a
    join catalog.courses c on a.in_any_course or c.course_id = any (a.courses)
    join learning.v_course_health h on h.course_id = c.course_id
    where a.user_id = person and c.state = 'connected' and h.has_learners_group
        and not exists (select from accounts.stepik_matches where user_id = person)
        and not exists (select from accounts.former_stepik_links where user_id = person)
    except select course_id from learning.v_email_lookups where user_id = person and outcome <> 'found'
    except select course_id from learning.v_token_courses;
end $$;

-- The courses among whose students an account's email is about to be looked up. That takes seconds. After five minutes
-- the person is asked to connect Stepik instead of waiting.
create or replace view accounts.v_pending_email_matches as
    select u.id as user_id, c.course_id from accounts.users u, accounts.pending_email_matches(u.id) c (course_id)
    where u.stepik_user_id is null and u.updated_at > now() - interval '5 minutes';

-- The lessons of which a person has watched every video to the end.
create or replace view accounts.v_watched_lessons as
    select w.user_id, w.course_id, w.lesson_id, max(w.ended_at) as watched_at
    from accounts.playback_positions w join lesson_media using (course_id, lesson_id, part) where w.ended_at is not null
    group by w.user_id, w.course_id, w.lesson_id
    having count(*) = (select count(*) from lesson_media m where m.course_id = w.course_id and m.lesson_id = w.lesson_id);

-- A student's progress as courses/progress.hpp counts it, in SQL for lists of students. `enrolled_as` is the Stepik ID
-- of the person's enrollment, or null.
create or replace function accounts.course_progress(course bigint, person uuid, enrolled_as bigint)
returns table (passed integer, lessons integer, next_lesson text) language sql stable as $$
    select (count(*) filter (where is_done))::int, count(*)::int,
        coalesce((array_agg(lesson_title order by module_position, lesson_position) filter (where not is_done))[1], '')
    from (select s.*, s.lesson_id = any (case when enrolled_as is null
            then array(select lesson_id from accounts.v_watched_lessons where user_id = person and course_id = course)
            else array(select l.lesson_id from learning.v_lesson_state l
                where l.course_id = course and l.stepik_user_id = enrolled_as and l.passed) end) as is_done
        from learning.v_structure s
        where s.course_id = course and not s.is_removed and case when enrolled_as is null
            then s.lesson_id = any (array(select lesson_id from catalog.lesson_media where course_id = course))
            else s.gradable_steps > 0 end offset 0) counted $$;

-- The videos that are locked only because a student cannot finish the tasks alone. A lesson may have several rows.
create or replace view blocked_videos as
    select b.course_id, u.id as user_id, b.lesson_id, b.state
    from learning.v_blocked_lessons b
    join accounts.users u on u.stepik_user_id = b.stepik_user_id and u.deleted_at is null
        and (u.stepik_id_scope_course_ids is null or b.course_id = any (u.stepik_id_scope_course_ids))
    join access.v_lesson_decision d on (d.user_id, d.course_id, d.lesson_id) = (u.id, b.course_id, b.lesson_id)
    join courses c on c.course_id = b.course_id
    where d.reason = 'not_passed' and c.archived_at is null
        and (u.id, b.course_id) not in (select user_id, course_id from accounts.course_closures)
        and exists (select from lesson_media m where (m.course_id, m.lesson_id) = (b.course_id, b.lesson_id));
