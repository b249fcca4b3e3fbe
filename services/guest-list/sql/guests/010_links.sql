-- Views and functions over the tables of migrations/guests/0002_links.sql.

-- Whether the link's creator may no longer give free access, or has signed out everywhere since.
create or replace function is_revoked_with_creator(l links) returns boolean language sql stable as $$
    select l.made_by is not null and (
        exists (select from accounts.v_link_revocations where user_id = l.made_by and revoked_at > l.created_at)
        or not exists (select from accounts.v_staff_permissions sp
            where sp.user_id = l.made_by and (sp.course_id is null or sp.course_id = l.course_id) and sp.can_edit @> '{free_access}')) $$;

-- The first reason why a link cannot be used, or 'open'.
create or replace function state_of(l links) returns text language sql stable as $$
    select case when l.closed_at is not null or guests.is_revoked_with_creator(l) then 'closed'
        when least(l.expires_at, l.until) <= now() then 'expired'
        when l.use_count >= l.usage_limit then 'used_up' else 'open' end $$;

-- A removal applies to all accounts of the person. Its row outlives an erased account by a year.
create or replace function was_removed(link uuid, person uuid) returns boolean language sql stable as $$
    select exists (select from guests.link_guests where link_id = link and state = 'removed'
        and user_id = any (array(select other_id from accounts.v_same_person where user_id = person))) $$;
