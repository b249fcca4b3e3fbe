-- Invitation links. A person who opens one and accepts becomes a guest, until its uses are spent.

create table links (
    link_id uuid primary key, -- the link's address is this id, signed
    course_id bigint not null,
    name text not null, -- for the staff alone; may be empty
    made_by uuid, -- the page names this person; null: a program, or the person has left
    uses integer not null, -- how many people it lets in
    used integer not null default 0, -- a use stays spent when its guest goes
    expires_at timestamptz, -- later it lets nobody in; null: no such time
    until timestamptz, -- when its guests' access ends; null: without end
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
    state text not null default 'in', -- a removed guest keeps the row, so that the link does not let them in again
    came_at timestamptz not null default now(),
    constraint link_guests_state_known check (state in ('in', 'declined', 'removed'))
);
create unique index link_guests_key on link_guests (link_id, user_id);
create index link_guests_by_user on link_guests (user_id);

-- The first reason that a link lets nobody in, or 'open'.
create function state_of(l links) returns text language sql stable as $$
    select case when l.closed_at is not null then 'closed' when least(l.expires_at, l.until) <= now() then 'expired'
        when l.used >= l.uses then 'used_up' else 'open' end $$;
