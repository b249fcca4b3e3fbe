-- Why: a CRM needs an e-mail and a name, and who leaves a team loses the webhooks made there (decision 68).
-- Code before this migration still works: it sends no contacts, and nothing to members.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

alter table webhooks
    add column with_contacts boolean not null default false,
    add column of_member boolean not null default false; -- its owner was in a team for it when it was last saved

-- `course` null: of any course.
create function is_member(person uuid, course bigint) returns boolean language sql stable as $$
    select exists (select from accounts.v_team_members
        where user_id = person and course_id = coalesce(course, course_id)) $$;

-- Always one row. `teams` is as site::teams_named reads it.
create function rights_of(person uuid)
returns table (roles text[], courses bigint[], teams text[]) language sql stable as $$
    select array(select distinct role from accounts.v_roles where user_id = person),
        array(select course_id from accounts.v_roles where user_id = person and role = 'author'),
        array(select course_id || ':' || one from accounts.v_team_members, unnest(rights) one where user_id = person) $$;
