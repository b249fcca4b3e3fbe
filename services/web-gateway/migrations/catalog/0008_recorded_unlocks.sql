-- Records as unlocks what used to be inferred from grants, and copied between accounts and lessons. It is in catalog
-- because that schema is migrated last. The daemons are stopped, possibly with work unfinished.

-- A merge made up manual grants for the lessons that it carried over. They are undone, and so are the decisions that
-- they had overruled. Their events may still be queued, so their rows stay.
create temp table made_up on commit drop as
select r.* from accounts.merged_grants m join accounts.requests r using (request_id) where r.undone_at is null;

update accounts.requests r set undone_at = now()
from made_up m
where (r.user_id, r.course_id, r.lesson_id) = (m.user_id, m.course_id, m.lesson_id) and r.kind in ('grant', 'revoke')
    and r.requested_at <= m.requested_at and r.undone_at is null;

update access.requests copy set kind = 'undone_' || r.kind
from accounts.requests r
where r.request_id = copy.request_id and r.undone_at = now();

-- `videos` are those that the student had or awaited in the lesson.
create temp table held (
    user_id uuid, course_id bigint, lesson_id bigint, cause text, entitled_by text, stepik_user_id bigint,
    since timestamptz, is_sent boolean, videos text[]
) on commit drop;

-- The entitlement 'rules' stood for a reset. A lesson from a former account has no terms of its own: it counts where
-- its decision unlocks it, and on the terms of its waiting grant.
insert into held
select g.user_id, g.course_id, g.lesson_id, g.cause, g.entitled_by, g.stepik_user_id, greatest(g.queued_at, g.adopted_at),
    g.state in ('requested', 'confirmed') or coalesce(d.open and m.user_id is not null, false), g.videos
from access.grants g
left join access.lesson_decisions d using (user_id, course_id, lesson_id)
left join accounts.moved_lessons m using (user_id, course_id, lesson_id)
where g.revoked_by is null and coalesce(g.entitled_by, '') <> 'rules';

-- It names no slice. The planner takes that from the entitlement.
insert into held
select user_id, course_id, lesson_id, 'backfill', case when carry_over = 'entitled' then 'unknown' end, null, decided_at,
    true, awaited_videos
from access.lesson_decisions
where carry_over <> 'none' and reason <> 'locked_manually';

insert into held
select user_id, course_id, lesson_id, 'backfill', null, null, requested_at, true, '{}'
from made_up m
where not exists (
    select from accounts.requests later
    where (later.user_id, later.course_id, later.lesson_id) = (m.user_id, m.course_id, m.lesson_id)
        and later.kind in ('revoke', 'reset') and later.undone_at is null and later.requested_at > m.requested_at);

-- A new account about which nothing has been decided yet has what its Stepik ID had in the former one.
insert into held
select m.user_id, m.course_id, m.lesson_id, 'backfill', null, u.stepik_user_id, m.moved_at, true, m.videos
from accounts.moved_lessons m
join accounts.users u on u.id = m.user_id
where not exists (
        select from access.lesson_decisions d
        where (d.user_id, d.course_id) = (m.user_id, m.course_id) and d.decided_at > m.moved_at)
    and (m.course_id, m.lesson_id, u.stepik_user_id) in (
        select course_id, lesson_id, stepik_user_id from access.grants
        where coalesce(entitled_by, 'rules') = 'rules' and cause <> 'manual' and coalesce(revoked_by, 'rules') = 'rules');

-- A video may have moved without its students so far.
insert into held
select h.user_id, h.course_id, part.lesson_id, 'backfill', h.entitled_by, h.stepik_user_id, part.set_at, true, '{}'
from held h
join catalog.lesson_media part on part.course_id = h.course_id and h.lesson_id = any (part.former_lesson_ids)
    and h.videos && (part.previous_videos || part.boom_media)
where not exists (
        select from access.grants g
        where (g.user_id, g.course_id, g.lesson_id) = (h.user_id, h.course_id, part.lesson_id) and g.revoked_by is not null)
    and not exists (
        select from accounts.requests r
        where (r.user_id, r.course_id, r.lesson_id) = (h.user_id, h.course_id, h.lesson_id) and r.kind in ('revoke', 'reset')
            and r.undone_at is null and r.requested_at between h.since and part.set_at
            and r.request_id not in (select request_id from access.requests where state <> 'pending'));

analyze held;

-- A Stepik ID holds what needed Stepik, if it is enrolled and no other account has it. Each unlock follows the locks
-- and resets that its grant has outlasted, and precedes those that boomstream-grant has yet to receive.
insert into access.unlocks (user_id, course_id, lesson_id, basis, stepik_user_id, request_id, entitled_by, unlocked_at, is_sent)
select h.user_id, h.course_id, h.lesson_id, terms.basis, holder.stepik_user_id, manual.request_id, h.entitled_by,
    greatest(min(h.since), max(cleared.at) + interval '1 microsecond'), bool_or(h.is_sent)
from held h
join accounts.users u on u.id = h.user_id
join accounts.users owner on owner.id = coalesce(u.merged_into, u.id) and owner.deleted_at is null
left join access.lesson_decisions d using (user_id, course_id, lesson_id)
cross join lateral (
    select case
        when h.entitled_by is not null and d.reason = 'entitled' then 'entitled'
        else coalesce('{"on_pass": "passed", "on_review": "sent_for_review", "always": "always", "on_enrollment": "enrolled",
            "with_previous": "with_previous", "after_days": "days_passed", "manual": "granted_manually"}'::jsonb ->> h.cause,
            'stays_open')
    end as basis) terms
left join lateral (
    select stepik_user_id
    from (select owner.stepik_user_id where coalesce(h.course_id = any (owner.stepik_id_scope_course_ids), true)
        union all
        select f.stepik_user_id from accounts.former_stepik_links f
        where f.user_id = owner.id and not exists (
            select from accounts.users other where other.stepik_user_id = f.stepik_user_id)) link
    where terms.basis not in ('always', 'granted_manually', 'entitled') and exists (
        select from learning.enrollments e where (e.course_id, e.stepik_user_id) = (h.course_id, link.stepik_user_id))
    order by stepik_user_id = h.stepik_user_id desc nulls last
    limit 1) holder on true
left join lateral (
    select request_id from accounts.requests r
    where (r.user_id, r.course_id, r.lesson_id) = (h.user_id, h.course_id, h.lesson_id) and r.kind = 'grant' and h.cause = 'manual'
    order by r.undone_at is null desc, r.requested_at desc
    limit 1) manual on true
cross join lateral (
    select max(r.requested_at) as at
    from accounts.requests r join access.requests received using (request_id)
    where (r.user_id, r.course_id, r.lesson_id) = (h.user_id, h.course_id, h.lesson_id) and r.kind in ('revoke', 'reset')
        and r.undone_at is null and received.state <> 'pending') cleared
group by 1, 2, 3, 4, 5, 6, 7;

-- An entitlement that has ended gives nothing, but pages say that it has ended.
insert into access.unlocks (user_id, course_id, lesson_id, basis, entitled_by, unlocked_at, is_sent)
select g.user_id, course_id, lesson_id, 'entitled', entitled_by, max(g.updated_at), true
from access.grants g join accounts.users u on u.id = g.user_id
where g.revocation_kind = 'entitlement_ended' and u.deleted_at is null
group by 1, 2, 3, 4, 5;

-- The purchase of one lesson follows its video. The times of past moves are not known, so they are dated before all
-- other unlocks, and carry only the rows that are written for them here.
insert into video_moves (course_id, from_lesson_id, to_lesson_id, moved_at)
select course_id, former_id, lesson_id, 'epoch'::timestamptz + row_number() over (order by max(set_at)) * interval '1 second'
from lesson_media, unnest(former_lesson_ids) as former_id
group by 1, 2, 3;

insert into access.unlocks (user_id, course_id, lesson_id, basis, entitled_by, unlocked_at, is_sent)
select distinct k.user_id, k.course_id, m.from_lesson_id, case when d.reason = 'stays_open' then d.reason else 'entitled' end,
    k.entitled_by, 'epoch'::timestamptz, true
from held k
join video_moves m on (m.course_id, m.to_lesson_id) = (k.course_id, k.lesson_id)
join accounts.users u on u.id = k.user_id and (u.deleted_at is null or u.merged_into is not null)
left join access.lesson_decisions d on (d.user_id, d.course_id, d.lesson_id) = (k.user_id, k.course_id, k.lesson_id)
where k.entitled_by is not null;

update access.grants set entitled_by = null where entitled_by = 'rules';
alter table access.grants add constraint grants_revocation_kind check ((revocation_kind is null) = (revoked_by is null));
alter table access.lesson_decisions drop column carry_over, drop column awaited_videos;
drop table accounts.merged_grants, accounts.moved_lessons;
analyze access.unlocks;
