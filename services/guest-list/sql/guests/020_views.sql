-- What other slices read.

-- A guest sees everything at once, whatever the lesson's rule says.
create or replace view v_entitlements as
    select user_id, course_id, null::bigint as lesson_id, invited_at as since, until, guest_id::text as source,
           'guest list' as cause, false as follows_unlock_rules
    from guests where user_id is not null
    union all
    select g.user_id, l.course_id, null::bigint, g.arrived_at, l.until, g.guest_id::text, 'guest list', false
    from link_guests g join links l using (link_id) where g.state = 'in';

create or replace view v_acceptances as
    select user_id, course_id, accepted_at from guests where accepted_at is not null
    union all
    select g.user_id, l.course_id, g.arrived_at from link_guests g join links l using (link_id) where g.state = 'in';

create or replace view v_personal_data as
    select user_id, jsonb_build_object('course_id', course_id, 'email', email, 'until', until, 'invited_at', invited_at) as data,
        null::bigint[] as courses
    from guests where user_id is not null
    union all
    select g.user_id, jsonb_build_object('course_id', l.course_id, 'until', l.until, 'came_by_link_at', g.arrived_at,
        'state', g.state), null::bigint[]
    from link_guests g join links l using (link_id)
    union all
    select made_by, jsonb_build_object('course_id', course_id, 'link', name, 'made_at', created_at), null::bigint[]
    from links where made_by is not null;

-- A person who verifies one of these addresses gets an account, though no course lists them. web-gateway also emails
-- the invitation when the author asks for it.
create or replace view v_pending_invitations as
    select guest_id as invitation_id, course_id, lower(email) as email
    from guests where user_id is null and coalesce(until > now(), true);
