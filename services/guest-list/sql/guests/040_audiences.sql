-- Guests as an audience.

create or replace view v_audiences as
    select 'guests' as kind, null::uuid as item_id, null::bigint as number, course_id, array[course_id] as guarded_by,
        '' as title, 0 as position
    from catalog.v_course_titles;

create or replace view v_audience_members as
    select 'guests' as kind, null::uuid as item_id, course_id, user_id from v_entitlements where coalesce(until > now(), true);
