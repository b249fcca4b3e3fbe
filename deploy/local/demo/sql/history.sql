-- Follows unlocks.sql, whose table `past` it reads. Moves passes, accounts and courses back in time, and adds views.

update learning.lesson_progress l set earliest_passed_at = at, latest_passed_at = at, seen_at = p.seen_at, backfill = false
from past p where (l.stepik_user_id, l.lesson_id) = (p.stepik_user_id, p.lesson_id) and is_pass;

-- A course's first sync may have found some of the passes.
update accounts.event_log e set event = jsonb_set(event, '{data,backfill}', 'false')
from past p where (e.stepik_user_id, e.lesson_id) = (p.stepik_user_id, p.lesson_id) and type = 'lesson_passed' and is_pass;

-- stepik-sync reads a student more often for a while after results_changed_at.
update learning.enrollments e set first_seen_at = first_at, results_changed_at = last_at
from (select course_id, stepik_user_id, min(at) as first_at, max(at) as last_at from past group by 1, 2) p
where (e.course_id, e.stepik_user_id) = (p.course_id, p.stepik_user_id);

update accounts.users set created_at = at from (select user_id, min(at) as at from past group by 1) p where id = user_id;

update accounts.event_log e set recorded_at = u.created_at
from accounts.users u
where u.id in (select user_id from past) and e.lesson_id is null and (e.user_id = u.id or e.stepik_user_id = u.stepik_user_id);

update catalog.courses set connected_at = (select min(at) from past), checklist_dismissed_at = now()
where course_id in (select course_id from past);

-- Most videos were watched to the end. Everybody has stopped in the middle of their latest one.
create temporary table watched as
    select *, not is_latest and interest > 0.3 as has_ended
    from (select *, at = max(at) over (partition by user_id) as is_latest from past) p where is_latest or interest > 0.15;

insert into accounts.lesson_views (course_id, lesson_id, user_id, first_at, last_at)
select course_id, lesson_id, user_id, confirmed_at, confirmed_at from watched on conflict do nothing;

insert into catalog.player_statuses (course_id, status) select distinct course_id, 'reporting' from watched on conflict do nothing;

insert into accounts.playback_positions (user_id, course_id, lesson_id, part, position, played_seconds, ended_at, first_at, last_at)
select user_id, course_id, lesson_id, 1, case when has_ended then 0 else 62 end, case when has_ended then 150 else 62 end,
    case when has_ended then confirmed_at end, confirmed_at, confirmed_at
from watched on conflict do nothing;
