-- Why: a curator who checks homework has to hear that some waits (decision 68).
-- Code before this migration still works: it adds a table and a function.

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- The last notice of waiting work in each course.
create table waiting_notices (
    course_id bigint primary key,
    told_at   timestamptz not null
);

-- The course's authors, and the members of its team who check homework.
create function checkers_of(course bigint) returns table (user_id uuid) language sql stable as $$
    select user_id from accounts.v_roles where role = 'author' and course_id = course
    union select user_id from accounts.v_team_members where course_id = course and 'homework' = any (rights) $$;
