-- Why: a person who had left the team could still read the holders' names through a door's link.
-- Code before this migration still works: the views keep their columns.

set local check_function_bodies = off;

-- The people to whom the link of a door with names was shown.
create table door_readers (
    door_id uuid not null references doors on delete cascade,
    user_id uuid not null,
    primary key (door_id, user_id)
);

-- True if each of these people has the right `students` now.
create function door_readers_see_names(of_door uuid, of_course bigint) returns boolean language sql stable as $$
    select not exists (
        select from tickets.door_readers r where r.door_id = of_door and not exists (
            select from accounts.v_roles where user_id = r.user_id
                and (role in ('admin', 'ops', 'support') or role = 'author' and course_id = of_course)
            union all select from accounts.v_team_members
            where user_id = r.user_id and course_id = of_course and rights @> '{students}'))
$$;

-- A door that is `over` still takes the queues of devices that were offline, for a week.
create or replace view door_facts as
    select d.door_id, d.show_id, d.title, d.secret_hash,
        d.shows_names and door_readers_see_names(d.door_id, s.course_id) as shows_names, d.created_at, w.opens_at, w.closes_at,
        case when d.ended_at is not null or s.state = 'cancelled' or now() > w.closes_at + interval '7 days' then 'ended'
            when now() < w.opens_at then 'early' when now() > w.closes_at then 'over' else 'open' end as state
    from doors d
    join shows s using (show_id)
    cross join lateral (select s.starts_at - interval '24 hours' as opens_at, s.ends_at + interval '6 hours' as closes_at) w;

create or replace view v_personal_data as
    select * from tickets_personal_data
    union all select * from wallet_personal_data
    union all select * from reminders_personal_data
    union all select * from door_personal_data
    union all select r.user_id, jsonb_build_object('event', s.title, 'saw_link_of_door', d.title), null
    from door_readers r join doors d using (door_id) join shows s using (show_id);
