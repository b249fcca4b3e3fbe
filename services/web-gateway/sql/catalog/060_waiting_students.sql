-- Who has earned a video and lacks it (decision 127). Health, Today, the bot, doctor and the metrics start from this.

-- A row for each student and video. `boom_media` is null if the lesson has no video. `likely_kind` is the problem that would
-- explain the row, if we can think of one. Only these rows are read, but there may be many: readers use the stored
-- waiting_counts.
-- `offset 0` keeps a subquery a lookup for each row instead of a join with the whole view (decision 109).
create or replace view missing_videos as
    -- The student's code does not play the video yet.
    select v.course_id, v.lesson_id, v.user_id, m.boom_media, v.since, true as has_grant, v.is_queued, v.error,
        case when v.course_id in (table courses_missing_subscription) then 'subscription_gone'
             when s.status not in ('ready', 'not_checked') then 'video_' || s.status
             when exists (select from accounts.v_boomstream_pause) then 'writes_paused'
             when exists (select from access.v_stopped_unlocking) then 'unlocking_stopped'
             when v.course_id in (select course_id from access.v_provider_health where not ok) then 'boomstream'
             when v.error ~* 'buyer limit|quota|tariff' then 'plan_limit'
             when v.is_refused then 'refused' end as likely_kind
    from access.v_undelivered_videos v
    join lesson_media m using (course_id, lesson_id)
    join courses c using (course_id)
    left join access.v_video_statuses s on (s.course_id, s.boom_media) = (m.course_id, m.boom_media)
    where v.subscription_code = coalesce(m.subscription_code, c.default_subscription) and coalesce(v.boom_media = m.boom_media, true)
    union all
    -- The code is in order, but the video is not.
    select course_id, lesson_id, g.user_id, boom_media, greatest(s.status_since, g.queued_at), true, false, null,
        case when course_id in (table courses_missing_subscription) then 'subscription_gone' else 'video_' || s.status end
    from access.v_video_statuses s join lesson_media m using (course_id, boom_media)
    cross join lateral (select user_id, queued_at from access.v_grants g
        where (g.course_id, g.lesson_id, g.state) = (m.course_id, m.lesson_id, 'confirmed') and m.boom_media = any (g.videos) offset 0) g
    where s.status not in ('ready', 'not_checked') and (select open from access.v_lesson_decision d
        where (d.user_id, d.course_id, d.lesson_id) = (g.user_id, m.course_id, m.lesson_id))
    union all
    -- There is nothing to ask Boomstream for.
    select l.course_id, l.lesson_id, u.user_id, l.boom_media, u.since, false, false, l.error, l.likely_kind
    from (select course_id, lesson_id, null as boom_media, null as error, 'lesson_without_video' as likely_kind from lessons_needing_video
          union all
          select course_id, lesson_id, boom_media,
              case when coalesce(subscription_code, default_subscription) is null
                   then 'A video has no Boomstream subscription. Select one in the course settings.'
                   else 'The type of a Boomstream subscription is not known. Select it in the course settings.' end,
              'subscription_type'
          from lesson_media join courses using (course_id)) l
    join courses c using (course_id)
    cross join lateral (select user_id, since from access.v_students_without_video u
        where (u.course_id, u.lesson_id) = (l.course_id, l.lesson_id) and (u.is_held or c.state = 'connected') offset 0) u
    where l.boom_media is null or not exists (select from access.v_grants g -- another part of the lesson may play
        where (g.user_id, g.course_id, g.lesson_id, g.state) = (u.user_id, l.course_id, l.lesson_id, 'confirmed')
          and l.boom_media = any (g.videos) offset 0)
    union all
    -- boomstream-grant has not heard of the pass.
    select course_id, lesson_id, e.user_id, m.boom_media, greatest(p.seen_at, u.updated_at), false, false, null, 'unlocking_stopped'
    from learning.v_recent_passes p join lesson_media m using (course_id, lesson_id)
    cross join lateral (select user_id from accounts.v_user_enrollments e
        where (e.course_id, e.stepik_user_id) = (p.course_id, p.stepik_user_id) and has_access and left_at is null offset 0) e
    join accounts.users u on u.id = e.user_id
    where coalesce((select reason = 'not_passed' from access.v_lesson_decision d
        where (d.user_id, d.course_id, d.lesson_id) = (e.user_id, p.course_id, p.lesson_id)), true);

-- The rows of missing_videos with their state. After five minutes a row is `queued` or `overdue`. `kind` is its
-- problem: the likely one if the course reports that now, and otherwise 'videos_waiting' once it is overdue, or has had
-- an error after two minutes. So no exception in a cause can hide a student.
create or replace view waiting_students as
    select course_id, lesson_id, user_id, boom_media, since, has_grant, error, judged.state,
        case when (course_id, likely_kind) in (select coalesce(p.course_id, c.course_id), p.kind
                 from v_open_problems p left join courses c on p.course_id is null) then likely_kind
             when judged.state = 'overdue' or error is not null and since < now() - interval '2 minutes' then 'videos_waiting' end as kind
    from missing_videos v join courses c using (course_id)
    cross join lateral (select case when since > now() - interval '5 minutes' then 'new'
        when is_queued and likely_kind is null then 'queued' else 'overdue' end as state) judged
    -- A course's end changes no stored decision.
    where coalesce(c.access_until > now(), true) or exists (select from accounts.student_expiries own
        where (own.user_id, own.course_id) = (v.user_id, v.course_id) and own.access_until > now());

-- How many earned videos are ready to play, in each running course, and in each paused or archived one with earned
-- videos. A video counts once for each student who has earned it.
create or replace view v_course_readiness as
    select course_id, coalesce(nullif(title, ''), course_id::text) as course_title, greatest(v.earned + w.without_grant, w.videos) as earned,
           greatest(least(v.ready, v.earned + w.without_grant - w.videos) - (select coalesce(sum(buyers), 0)
               from access.v_audit_findings f where f.course_id = c.course_id and f.kind = 'buyers_missing'), 0) as ready,
           v.unchecked_videos,
           (select last_good_sweep_at from learning.v_course_health h where h.course_id = c.course_id) as students_read_at,
           exists (select from lesson_media m where m.course_id = c.course_id) as has_videos,
           coalesce((select status from player_statuses p where p.course_id = c.course_id), 'unconfirmed') as player_status,
           state <> 'connected' as is_paused, w.overdue, w.queued,
           case when w.queued = 0 then 0 else (select ceil(5.0 * w.videos / greatest(count(*), 1))::bigint
               from access.v_recent_confirmations r where r.course_id = c.course_id) end as minutes_left,
           (select counted_at > now() - interval '5 minutes' from waiting_counts_run) and not v.is_count_stale as are_counts_current
    from courses c cross join lateral (
        select coalesce(sum(earned_count), 0) as earned, coalesce(sum(ready_count), 0) as ready,
               count(*) filter (where status = 'not_checked') as unchecked_videos, bool_or(is_count_stale) is true as is_count_stale
        from access.v_video_statuses s where s.course_id = c.course_id) v
    cross join lateral (
        select coalesce(sum(videos), 0)::bigint as videos, coalesce(sum(without_grant), 0)::bigint as without_grant,
               coalesce(sum(overdue), 0)::bigint as overdue, coalesce(sum(queued), 0)::bigint as queued
        from waiting_counts w where w.course_id = c.course_id) w
    where (state = 'connected' or v.earned + w.videos > 0) and course_id not in (table v_ended_courses);

-- The students whom each problem with unlocking videos affects. A student may have several rows.
create or replace view problem_students as
    select kind, course_id, user_id from (select distinct kind, course_id from v_open_problems) p -- so that other kinds skip the view
    cross join lateral (select user_id from waiting_students w where (w.course_id, w.kind) = (p.course_id, p.kind) offset 0) w
    union all
    select kind, course_id, user_id from lesson_problems join access.v_grants g using (course_id, lesson_id)
    where kind = 'video_not_checked' and g.state <> 'revoked'
    union all
    select 'students_not_connected', course_id, id from learning.v_unconnected_students join accounts.users using (stepik_user_id)
    union all
    select kind, course_id, user_id from accounts.v_user_enrollments, unnest('{stepik, stepik_unavailable, sweeps_late}'::text[]) kind
    where left_at is null and not is_teacher
        and (user_id, course_id) not in (select user_id, course_id from accounts.course_closures)
    union all
    select 'stuck_on_tasks', course_id, user_id from blocked_videos
    union all
    select kind, course_id, user_id from access.v_delayed_students;
