-- What catalog.waiting_students needs to read only the students who wait.

-- The student has earned the lesson, but it lacks a video or a usable subscription, so there is no grant. The hourly
-- sweep finds the remaining cases.
alter table lesson_decisions add column is_undeliverable boolean not null default false;
update lesson_decisions set is_undeliverable = true where reason in ('no_video', 'no_subscription');
drop index lesson_decisions_without_video;
create index lesson_decisions_undeliverable on lesson_decisions (course_id, lesson_id, open) where is_undeliverable;

create index grants_not_playing on grants (course_id)
    where state <> 'revoked' and not (playable_scopes @> videos or playable_scopes @> '{*}');
create index buyers_by_confirmation on buyers (course_id, settled_at) where state = 'live' and not extend;

-- Views of other slices depend on these two, so they are emptied instead of dropped. sql/ defines them again.
create or replace view delayed_calls (kind, course_id, user_id, since, reason) as
    select null::text, null::bigint, null::uuid, null::timestamptz, null::text
    where false;
create or replace view v_video_statuses (course_id, boom_media, status, status_since, checked_at, was_ready,
    earned_count, ready_count, is_count_stale) as
    select null::bigint, null::text, null::text, null::timestamptz, null::timestamptz, null::boolean, null::int,
      null::int, null::boolean
    where false;
drop view if exists late_calls, failing_calls;
alter table media drop column waiting_count;
