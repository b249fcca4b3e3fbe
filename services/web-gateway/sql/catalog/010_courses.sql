-- Views and functions over the tables of migrations/catalog/0001_courses.sql.

-- A run that did not test an assumption must not erase what an earlier run found.
create or replace function merged_verdicts(stored jsonb, latest jsonb) returns jsonb language sql immutable as $$
    select latest || coalesce(jsonb_object_agg(key, value), '{}') from jsonb_each_text(stored)
    where (value, latest ->> key) in (('holds', 'not_tested'), ('fails', 'not_tested'), ('fails', 'interrupted'))
$$;

-- The connection test that counts for a course: its own, or else the latest of a course with the same keys.
create or replace view course_probes as
    select c.course_id, p.course_id as tested_course_id, p.due_at, p.finished_at, p.verdicts, p.awaits_videos, p.report
    from courses c cross join lateral (select p.* from probes p join courses tested using (course_id)
        where p.course_id = c.course_id
           or (tested.stepik_secret_hmac, tested.boomstream_key_hmac) = (c.stepik_secret_hmac, c.boomstream_key_hmac)
        order by p.course_id = c.course_id desc, p.awaits_videos, p.finished_at desc nulls last limit 1) p;

-- The connection tests that are to run. A video that is added to the test's subscriptions can be played only with a
-- code, so a test that `awaits_videos` is due once the course has two videos that are in a subscription anyway.
-- A test that has a `due_at` goes by that time alone.
create or replace view due_probes as
    select course_id from probes p join courses c using (course_id)
    where coalesce(due_at <= now(), awaits_videos and not exists (select from accounts.v_boomstream_pause)
        and exists (select from lesson_media m where m.course_id = p.course_id
            and coalesce(m.subscription_code, c.default_subscription) is not null offset 1));

-- Published.
create or replace view v_courses as
    select course_id, title, state, source, stepik_client_id, stepik_client_secret_ciphertext, boomstream_api_key_ciphertext,
        default_subscription, access_until, sweep_interval_seconds, connected_at, updated_at, archived_at, unlock_on_review,
        media_version
    from courses;

create or replace view v_lesson_media as
    select course_id, lesson_id, part, boom_media, subscription_code, title, former_lesson_ids,
           coalesce(subscription_code, (select default_subscription from courses c where c.course_id = m.course_id))
               as effective_subscription,
           -- A replaced video that is attached again belongs to its new lesson alone.
           array(select p from unnest(previous_videos) with ordinality u (p, ordinal) where not exists (
               select from lesson_media o where (o.course_id, o.boom_media) = (m.course_id, p)) order by ordinal) as previous_videos
    from lesson_media m;

create or replace view v_video_moves as select course_id, from_lesson_id, to_lesson_id, moved_at from video_moves;

-- Each deleted lesson whose video plays in another one. courses/lesson_successor.hpp has the same rule in C++.
create or replace view v_lesson_successors as
    select m.course_id, s.lesson_id, min(m.lesson_id) as successor_id
    from lesson_media m cross join unnest(m.former_lesson_ids) f (lesson_id)
    join learning.v_structure s on (s.course_id, s.lesson_id) = (m.course_id, f.lesson_id) and s.is_removed
    where not exists (select from lesson_media own where (own.course_id, own.lesson_id) = (s.course_id, s.lesson_id))
    group by m.course_id, s.lesson_id;

-- The other cohorts of each course: its original, its copies, and theirs.
create or replace view other_cohorts as
    select c.course_id, o.course_id as other_id, o.connected_at > c.connected_at as is_newer
    from courses c join courses o on o.course_id <> c.course_id
        and coalesce(o.original_course_id, o.course_id) = coalesce(c.original_course_id, c.course_id);

create or replace view v_subscriptions as select course_id, subscription_code, kind from subscriptions;

create or replace view v_access_rules as select course_id, scope, scope_id, rule, days, set_at from access_rules;

create or replace view v_unlock_dates as select course_id, scope, scope_id, not_before from unlock_dates;

-- The lessons that the author has made free, whether or not visitors can watch them yet.
create or replace view v_free_lesson_ids as select course_id, lesson_id from free_lessons;

-- The site caches a course's videos, rules and dates. Every change gives the course a new media_version in the same transaction.
create or replace function bump_map_version() returns trigger language plpgsql as $$
begin
    update catalog.courses set media_version = nextval('catalog.map_versions')
     where course_id = case when tg_op = 'DELETE' then old.course_id else new.course_id end;
    return null;
end
$$;
create or replace trigger bump_version after insert or update or delete on lesson_media
    for each row execute function bump_map_version();
create or replace trigger bump_version after insert or update or delete on access_rules
    for each row execute function bump_map_version();
create or replace trigger bump_version after insert or update or delete on unlock_dates
    for each row execute function bump_map_version();
create or replace trigger bump_version after insert or delete on free_lessons
    for each row execute function bump_map_version();

-- A lesson that gets a video needs one after all, and so is reported if it loses that video again.
create or replace function forget_needs_no_video() returns trigger language plpgsql as $$
begin
    delete from catalog.lessons_without_video where (course_id, lesson_id) = (new.course_id, new.lesson_id);
    return null;
end
$$;
create or replace trigger forget_needs_no_video after insert or update of lesson_id on lesson_media
    for each row execute function forget_needs_no_video();

-- For readers that must not see the keys in v_courses.
create or replace view v_course_titles as
    select course_id, title, state, default_subscription, media_version, contact, archived_at, transferred_at, unlock_on_review
    from courses;

-- The courses that may be named to people who do not have them.
create or replace view v_listed_courses as
    select course_id from courses c
    where archived_at is null and exists (select from lesson_media m where m.course_id = c.course_id)
      and (course_id in (select course_id from learning.v_public_courses) or course_id in (select course_id from v_sales_pages));

create or replace view v_access_expiries as
    select course_id, access_until from courses where access_until is not null;

-- Published: the courses in which every student's access has ended. A student's own date may outlast the course's.
create or replace view v_ended_courses as
    select course_id from courses c
    where access_until <= now() and not exists (
        select from accounts.student_expiries own where own.course_id = c.course_id and own.access_until > now());

-- The courses whose videos have to play: those that run, and paused ones in which somebody has a video or is getting it back.
create or replace view served_courses as
    select course_id from courses c
    where state = 'connected' or course_id not in (table v_ended_courses) and (
        exists (select from access.v_grants g where g.course_id = c.course_id and g.state = 'confirmed')
        or exists (select from access.v_grants g where g.course_id = c.course_id and g.state in ('pending', 'requested', 'failed')));

-- All readers of problems agree on which courses count (libs/faults). A paused course leaves out what concerns only new
-- passes and new students.
create or replace view v_open_problems as
    select f.slice, f.kind, f.course_id, coalesce(nullif(c.title, ''), c.course_id::text, '') as course_title, f.user_id, f.since,
           coalesce(f.n, 0) as n, coalesce(f.people, 0) as people, coalesce(f.detail, '') as detail,
           coalesce(f.reasons, '[]') || coalesce((
               select case when f.people is null then jsonb_build_array(jsonb_build_object(
                       'text', 'Students who wait: {count}.', 'values', jsonb_build_object('count', students::text))) else '[]' end
                   || jsonb_build_object('text', 'Lessons: {lessons}.', 'values', jsonb_build_object('lessons', lesson_titles))
               from waiting_counts w where (w.course_id, w.kind) = (f.course_id, f.kind)
                 and w.kind !~ '^(video|lesson)_'), '[]') as reasons -- those name their lessons in `detail`
    from accounts.v_problems f left join courses c using (course_id)
    where f.course_id is null or c.state = 'connected' or f.kind in ('course_paused', 'revocations_failing', 'videos_waiting')
       or f.slice <> 'stepik-sync' and f.kind <> 'external_buyers'
          and exists (select from served_courses s where s.course_id = f.course_id);

-- The keys that people have entered for courses whose keys they may still edit. Rows with the same `provider` and
-- `first_course_id` are one key of one person.
create or replace view personal_keys as
    select course_id, provider, owner_id, min(course_id) over (partition by provider, owner_id, key_hmac) as first_course_id
    from courses c cross join lateral (values ('stepik', stepik_keys_owner_id, stepik_secret_hmac),
        ('boomstream', boomstream_key_owner_id, boomstream_key_hmac)) k (provider, owner_id, key_hmac)
    where key_hmac is not null and exists (select from accounts.user_roles r
        where r.user_id = k.owner_id and (r.course_id = c.course_id or r.role = 'admin'));

-- Open problems of this kind and course are about such a key (libs/faults). The kind `stepik` has other causes, too.
create or replace view v_key_problems as
    select provider as kind, course_id, first_course_id from personal_keys k
    where provider = 'boomstream' or exists (select from learning.v_course_health h
        where h.course_id = k.course_id and h.problem_names && '{unreadable_key,wrong_secret,token_refused}');

-- The subscriptions that a course names now, with what its students get through them.
create or replace view used_subscriptions as
    select s.course_id, s.subscription_code, s.kind, s.set_at, m.videos, m.lessons
    from subscriptions s join courses c using (course_id)
    cross join lateral (select count(*)::int as videos, count(distinct lesson_id)::int as lessons from lesson_media
        where course_id = s.course_id and coalesce(subscription_code, c.default_subscription) = s.subscription_code) m
    where m.videos > 0 or s.subscription_code in (c.default_subscription, c.free_lessons_subscription_code);

-- The requests whose course still lacks that subscription. The author may have named an existing one meanwhile.
create or replace view open_subscription_requests as
    select course_id, audience, due_at, due_at is null or coalesce(started_at < now() - interval '1 minute' and r.subscription_code is null, false) as has_failed,
           c.boomstream_api_key_ciphertext is not null and not exists (select from accounts.v_boomstream_pause) as may_run
    from subscription_requests r join courses c using (course_id)
    where case audience when 'students' then c.default_subscription else c.free_lessons_subscription_code end is null;

-- The visitors' code is public. So it never goes into a group, nor into a subscription that students use.
create or replace view v_free_lesson_requests as
    select f.course_id, f.lesson_id, f.requested_at, s.subscription_code
    from free_lessons f join courses c using (course_id)
    join used_subscriptions s on s.course_id = c.course_id and s.subscription_code = c.free_lessons_subscription_code
    where s.kind = 'single' and s.videos = 0;

-- A preview has an empty code if it was requested before the course had its subscription.
create or replace view v_video_previews as
    select preview_id, course_id, boom_media,
           coalesce(nullif(subscription_code, ''), default_subscription) as subscription_code, ends_at
    from video_previews join courses using (course_id)
    where ends_at > now() and (subscription_code <> '' or default_subscription is not null);

create or replace view courses_missing_subscription as select course_id from access.v_audit_findings where kind = 'subscription_gone';

-- The lessons that lack a video, unless the author has said that they need none.
create or replace view lessons_needing_video as
    select course_id, lesson_id from learning.v_structure s
    where not is_removed
      and not exists (select from lesson_media m where (m.course_id, m.lesson_id) = (s.course_id, s.lesson_id))
      and not exists (select from lessons_without_video n where (n.course_id, n.lesson_id) = (s.course_id, s.lesson_id));

-- Lessons whose video cannot be watched, each with the kind of its problem and the number of students who have earned it.
create or replace view lesson_problems as
    select 'video_' || case when status = 'ready' then 'not_checked' else status end as kind, course_id, lesson_id,
           case when status = 'ready' then checked_at else status_since end as since, earned_count::bigint as students
    from access.v_video_statuses join lesson_media m using (course_id, boom_media)
    where case status when 'ready' then checked_at < now() - interval '1 day'
                      when 'not_checked' then status_since < now() - interval '15 minutes'
                      when 'processing' then earned_count > 0 else true end
      and (earned_count > 0 or not (select is_removed from learning.v_structure s
                                    where (s.course_id, s.lesson_id) = (m.course_id, m.lesson_id)))
    union all
    select 'lesson_without_video', course_id, lesson_id, added.first_seen_at, waiting.students
    from lessons_needing_video l join courses c using (course_id)
    left join learning.v_added_lessons added using (course_id, lesson_id)
    cross join lateral (select count(*) as students from access.v_students_without_video u
        where (u.course_id, u.lesson_id) = (l.course_id, l.lesson_id) and (u.is_held or c.state = 'connected')) waiting
    where waiting.students > 0 or added.first_seen_at is not null
    union all
    select 'lesson_disabled', course_id, lesson_id, null, 0 from learning.v_disabled_lessons l
    where exists (select from lesson_media m where (m.course_id, m.lesson_id) = (l.course_id, l.lesson_id))
      and 'on_pass' = all (select rule from access_rules r where r.course_id = l.course_id
          and (scope, scope_id) in (('lesson', l.lesson_id), ('module', l.module_id), ('course', l.course_id))
          order by array_position('{lesson,module,course}', scope) limit 1);

-- Students' Stepik tokens are kept only while there is such a course. A new course may turn out to have no gradebook.
create or replace view courses_needing_tokens as
    select course_id from learning.v_token_courses
    union all
    select course_id from courses left join learning.v_course_health using (course_id)
    where state = 'connected' and last_good_sweep_at is null;

-- The failed playback attempts that amount to a problem: at least five students have failed on one video, or in one
-- course since its last successful playback. An attempt has failed after a minute. A video that Boomstream has reported
-- as broken has a problem of its own.
create or replace view failing_playback as
    with failed as (
        select course_id, boom_media, lesson_id, user_id, started_at, left_for_window,
               course_started_at < now() - interval '1 minute' as is_since_last_playback,
               count(*) over (partition by course_id, boom_media) as students_of_video
        from accounts.playback_attempts a
        join lesson_media using (course_id, boom_media)
        where started_at < now() - interval '1 minute'
          and not exists (select from access.v_video_statuses s
              where (s.course_id, s.boom_media) = (a.course_id, a.boom_media) and s.status not in ('ready', 'not_checked')))
    select course_id, boom_media, lesson_id, user_id, started_at, left_for_window
    from failed
    where students_of_video >= 5
       or is_since_last_playback and course_id in (
           select course_id from failed where is_since_last_playback group by course_id having count(distinct user_id) >= 5);

-- All problems of web-gateway (libs/faults). Boomstream has a minute to report the type of a subscription.
create or replace view v_problems as
    select 'subscription_type' as kind, s.course_id, null::uuid as user_id, s.set_at as since, null::bigint as n,
           null::bigint as people, s.subscription_code as detail, null::jsonb as reasons
    from used_subscriptions s join courses c using (course_id)
    where s.kind is null and s.set_at < now() - interval '1 minute' and c.boomstream_api_key_ciphertext is not null
    union all
    select kind, course_id, null, min(since), null,
        greatest(max(p.students), (select students from waiting_counts w where (w.course_id, w.kind) = (p.course_id, p.kind))),
        left(string_agg(distinct (select lesson_title
        from learning.v_structure s where (s.course_id, s.lesson_id) = (p.course_id, p.lesson_id)), '; '), 300), null
    from lesson_problems p join courses c using (course_id)
    where course_id not in (table v_ended_courses) and (c.state = 'connected' or p.students > 0)
      -- The missing subscription is reported instead.
      and not (kind like 'video\_%' and course_id in (table courses_missing_subscription))
    group by kind, course_id
    union all
    select case when course_id in (select course_id from player_statuses) and not bool_and(left_for_window)
            then 'playback_failing' else 'playback_not_confirmed' end,
        course_id, null, min(started_at), null, count(distinct user_id), left(string_agg(distinct (select lesson_title
        from learning.v_structure s where (s.course_id, s.lesson_id) = (f.course_id, f.lesson_id)), '; '), 300), null
    from failing_playback f where course_id not in (table v_ended_courses)
    group by course_id
    union all
    select kind, course_id, null, since, null, students, error, null
    from waiting_counts where kind = 'videos_waiting'
    union all
    select 'unlocking_stopped', null, null, null, null, null, null, null
    where exists (select from access.v_stopped_unlocking)
       or (select created_at from accounts.outbox order by id limit 1) < now() - interval '5 minutes'
    union all
    select 'writes_paused', null, null, paused_at, null, null, reason, null from accounts.v_boomstream_pause
    union all
    select 'course_paused', course_id, null, null, null, null, null, null from courses
    where state = 'paused' and archived_at is null and course_id not in (table v_ended_courses)
    union all
    select 'former_author_keys', course_id, null, null, null, null, null, null from courses c
    where former_author_id is not null
      and not exists (select from accounts.user_roles r where (r.user_id, r.course_id) = (c.former_author_id, c.course_id))
    union all
    select kind, null, null, since, n, null, detail, null from accounts.mail_problems
    union all
    select case kind when 'backup' then 'backup' else 'backup_proof' end, null, null, null, null, null, nullif(problem, ''), null
    from accounts.backups where problem <> '' or succeeded_at < now() - interval '26 hours'
    union all
    select 'backup_archive', null, null, since, null, null, null, jsonb_build_array(reason) from accounts.wal_archive_error()
    union all
    select 'disk_low', null, null, null, null, null, string_agg(holder, ', ' order by holder), null
    from accounts.leases where name like 'low-disk/%' and held_until > now() having count(*) > 0;

-- A video that the author has taken out of the lesson again leaves no row.
create or replace view v_uploads as
    select show_id, upload_id, lesson_id, upload_url, state, boom_media from uploads u
    where state <> 'done' or exists (select from lesson_media m where (m.course_id, m.boom_media) = (u.course_id, u.boom_media));
