-- What a student's home page and library show. Achievements are not stored: they follow the count of progress
-- (courses/progress.hpp), so they include the time before this module was enabled. Read these views by user_id.

-- `by_video`: for students who are not enrolled on Stepik.
-- `offset 0` keeps the planner from hashing all videos instead of looking up one lesson's (decision 109).
create or replace view counted_lessons as
    select course_id, module_id, module_title, lesson_id, by_video
    from learning.v_structure s, (values (false), (true)) modes (by_video)
    where not is_removed and case when by_video
        then exists (select from catalog.v_lesson_media m where m.course_id = s.course_id and m.lesson_id = s.lesson_id offset 0)
        else gradable_steps > 0 end;

-- Stepik does not say when a lesson was passed before the course was connected, so that has no `done_at`. What
-- a student passes while the course is closed for them counts once it is reopened.
create or replace view completed_lessons as
    select * from (
        select e.user_id, course_id, l.lesson_id, false as by_video, case when not l.backfill then l.latest_passed_at end as done_at
        from accounts.v_user_enrollments e join learning.v_lesson_state l using (course_id, stepik_user_id) where l.passed
        union all
        select user_id, course_id, lesson_id, true, watched_at from accounts.v_watched_lessons w
        where not exists (select from accounts.v_user_enrollments e where e.user_id = w.user_id and e.course_id = w.course_id offset 0)
    ) done join counted_lessons using (course_id, lesson_id, by_video)
    where not exists (select from accounts.v_course_closures k
        where k.user_id = done.user_id and k.course_id = done.course_id and k.closed_at < done.done_at offset 0);

create or replace view achievements as
    select user_id, 'module_completed' as kind, course_id, module_title as title, null as path, max(done_at) as since
    from completed_lessons d group by user_id, course_id, by_video, module_id, module_title
    having count(*) = (select count(*) from counted_lessons l
        where (l.course_id, l.module_id, l.by_video) = (d.course_id, d.module_id, d.by_video))
    union all
    select user_id, a.kind, course_id, h.title, a.path, a.since
    from (select user_id, course_id, max(done_at) as last_at, case when every(done_at is not null) then min(done_at) end as first_at,
            count(*) = (select count(*) from counted_lessons l where (l.course_id, l.by_video) = (d.course_id, d.by_video)) as is_complete
        from completed_lessons d group by user_id, course_id, by_video) c
    join catalog.v_course_titles h using (course_id)
    cross join lateral (values ('first_lesson', null, first_at, true), ('course_completed', '/finished/' || course_id, last_at, is_complete))
        a (kind, path, since, is_reached)
    where a.is_reached;

-- The exams that a student can start or continue now. Every home page reads this, so unlike attempts_left() it leaves
-- out the person's other accounts. Starting an attempt checks those, too.
create or replace view v_home_items as
    select distinct c.user_id, 'exam' as kind, e.course_id, e.title, '/exams/' || e.exam_id as path,
        null::timestamptz as since, null::timestamptz as until, null::text as time_zone, null::boolean as is_at_venue
    from certificates c join certificate_templates d using (template_id) join exams e using (exam_id)
    left join extra_attempts g using (exam_id, user_id)
    cross join lateral (select count(submitted_at) as used, max(submitted_at) as last_at, bool_or(is_passed) as is_passed
        from exam_attempts s where s.user_id = c.user_id and s.exam_id = e.exam_id and not s.is_preview) s
    where c.state = 'earned' and d.is_enabled and s.is_passed is not true
        and not exists (select from accounts.v_course_closures k where k.user_id = c.user_id and k.course_id = any (d.courses))
        and (s.used = 0 or s.last_at + make_interval(mins => e.retake_wait_minutes) <= now() or g.given_at > s.last_at)
        and s.used < e.attempt_count + coalesce(g.attempt_count, 0) + (select coalesce(sum(b.quantity - b.returned), 0)
            from accounts.v_bought_goods b where b.user_id = c.user_id and b.item_id = e.exam_id);

create or replace view v_home_item_users as select user_id from certificates where state = 'earned';

create or replace view v_library_items as
    select *, null::timestamptz as until, null::text as time_zone, null::boolean as is_at_venue from (
        select * from achievements
        union all select user_id, 'certificate', courses[1], title, '/certificates/' || code, completed_at
            from v_certificates where state = 'issued'
        union all select user_id, 'certificate_pending', courses[1], title, '/certificates', null
            from v_certificates where state = 'earned' and 'exam' <> all (missing)
        union all select user_id, 'certificates', null, null, '/certificates', null from v_certificates
        union all select b.user_id, 'certificates', null, null, '/certificates', null -- bought before it is earned
            from accounts.v_bought_goods b join certificate_templates d on d.template_id = b.item_id
        union all select user_id, 'leaderboard', null, null, '/leaderboard', null from leaderboard_entries where user_id is not null) items;
