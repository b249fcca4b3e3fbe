-- Moves grants and their events back in time. :unlocks is a JSON array of {stepik_user_id, lesson_id, at}.

select setseed(0);

-- The feed of unlocks is ordered by the grant's id, a UUID that begins with its time.
create temporary table past as
    select *, seen_at + interval '0.2 s' as confirmed_at,
        overlay(replace(grant_id::text, '-', '')
            placing lpad(to_hex((extract(epoch from seen_at) * 1000)::bigint), 12, '0') from 1)::uuid as new_grant_id
    from (select u.*, g.grant_id, g.user_id, g.course_id, g.seen_at is not null as is_pass,
            u.at + interval '1 s' * (1.5 + 6 * random() ^ 3) as seen_at, random() as interest
        from json_to_recordset(:'unlocks') as u (stepik_user_id bigint, lesson_id bigint, at timestamptz)
        join access.grants g using (stepik_user_id, lesson_id)) t;

-- boomstream-grant holds this lock while it changes a student's grants.
select from access.students where user_id in (select user_id from past) order by user_id for update;

update access.grants g set grant_id = new_grant_id, queued_at = p.seen_at, requested_at = p.seen_at + interval '0.1 s',
    confirmed_at = p.confirmed_at, updated_at = p.confirmed_at, seen_at = case when is_pass then p.seen_at end,
    earliest_passed_at = case when is_pass then at end, latest_passed_at = case when is_pass then at end
from past p where g.grant_id = p.grant_id;

-- An event repeats some columns of its grant.
update accounts.event_log e set recorded_at = case e.type when 'lesson_passed' then p.seen_at else p.confirmed_at end,
    event = event || jsonb_build_object('time', p.seen_at, 'data', event->'data' || coalesce((
        select jsonb_object_agg(key, value) from access.grants g, jsonb_each(jsonb_strip_nulls(to_jsonb(g)))
        where g.grant_id = new_grant_id and key ~ '_at$|^grant_id$' and event->'data' ? key), '{}'))
from past p where e.lesson_id = p.lesson_id and (e.user_id = p.user_id or e.stepik_user_id = p.stepik_user_id);

-- The counts of ready videos may have been taken halfway, and would stay for a minute.
update access.media set next_count_at = now();
