-- Views and functions over the tables of migrations/webhooks/0001_webhooks.sql.

create or replace view v_personal_data as
    select user_id, jsonb_build_object('url', url, 'types', types, 'course_id', course_id, 'state', state,
        'created_at', created_at) as data, null::bigint[] as courses
    from webhooks where user_id is not null;

-- Whether the person is a team member of the course or, if `course` is null, of any course.
create or replace function is_member(person uuid, course bigint) returns boolean language sql stable as $$
    select exists (select from accounts.v_team_members
        where user_id = person and course_id = coalesce(course, course_id)) $$;

-- Always one row. `teams` is as site::parse_team_rights reads it.
create or replace function rights_of(person uuid)
returns table (roles text[], courses bigint[], teams text[]) language sql stable as $$
    select array(select distinct role from accounts.v_roles where user_id = person),
        array(select course_id from accounts.v_roles where user_id = person and role = 'author'),
        array(select course_id || ':' || one from accounts.v_team_members, unnest(permissions) one where user_id = person) $$;

-- A team member's webhook is deleted when its owner no longer works on the course, in any role.
create or replace view former_member_webhooks as
    select webhook_id from webhooks w where is_owned_by_member and not exists (select from accounts.v_staff_permissions p
        where p.user_id = w.user_id and coalesce(p.course_id = w.course_id, true) and p.can_edit @> '{member}');
