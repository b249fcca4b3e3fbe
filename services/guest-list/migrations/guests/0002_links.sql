-- Invitation links. A person who opens one and accepts becomes a guest, until its uses are spent.

create table links (
    link_id uuid primary key, -- the link's URL token is this ID, signed
    course_id bigint not null,
    name text not null, -- for the staff alone; may be empty
    made_by uuid, -- the inviter shown on the page; null: an API client or a deleted account
    uses integer not null, -- maximum number of guests
    used integer not null default 0, -- includes guests who have left
    expires_at timestamptz, -- when the link expires; null: never
    until timestamptz, -- when its guests' access ends; null: no end date
    closed_at timestamptz,
    created_at timestamptz not null default now(),
    constraint links_used_within_uses check (used between 0 and uses)
);
create index links_by_course on links (course_id);
create index links_by_maker on links (made_by);

create table link_guests (
    guest_id uuid primary key,
    link_id uuid not null references links,
    user_id uuid not null,
    state text not null default 'in', -- a removed guest keeps the row and cannot use the link again
    came_at timestamptz not null default now(),
    constraint link_guests_state_known check (state in ('in', 'declined', 'removed'))
);
create unique index link_guests_key on link_guests (link_id, user_id);
create index link_guests_by_user on link_guests (user_id);

-- Whether the link's creator may no longer give free access, or has signed out everywhere since.
create function is_revoked_with_creator(l links) returns boolean language sql stable as $$
    select l.made_by is not null and (
        exists (select from accounts.v_link_revocations where user_id = l.made_by and revoked_at > l.created_at)
        or not exists (select from accounts.v_roles where user_id = l.made_by and coalesce(course_id = l.course_id, true)
            union all select from accounts.v_team_members
            where user_id = l.made_by and course_id = l.course_id and rights @> '{free_access}')) $$;

-- The first reason why a link cannot be used, or 'open'.
create function state_of(l links) returns text language sql stable as $$
    select case when l.closed_at is not null or guests.is_revoked_with_creator(l) then 'closed'
        when least(l.expires_at, l.until) <= now() then 'expired'
        when l.used >= l.uses then 'used_up' else 'open' end $$;

-- A removal applies to all accounts of the person. Its row outlives an erased account by a year.
create function was_removed(link uuid, person uuid) returns boolean language sql stable as $$
    select exists (select from guests.link_guests where link_id = link and state = 'removed'
        and user_id = any (array(select other_id from accounts.v_same_person where user_id = person))) $$;
