-- Why: an invitation is a link that the author sends. Whoever opens it and accepts is a guest, until its uses are spent.
-- Code before this migration still works: it only adds tables, and rows to the views.

create table links (
    link_id    uuid primary key,        -- the link's address is this id, signed
    course_id  bigint not null,
    name       text not null,           -- for the staff alone; may be empty
    made_by    uuid,                    -- the page names this person; null: a program, or the person has left
    uses       integer not null,        -- how many people it lets in
    used       integer not null default 0, -- a use stays spent when its guest goes
    expires_at timestamptz,             -- later it lets nobody in; null: no such time
    until      timestamptz,             -- when its guests' access ends; null: without end
    closed_at  timestamptz,
    created_at timestamptz not null default now(),
    constraint links_used_within_uses check (used between 0 and uses)
);
create index links_by_course on links (course_id);
create index links_by_maker on links (made_by);

create table link_guests (
    guest_id uuid primary key,
    link_id  uuid not null references links,
    user_id  uuid not null,
    state    text not null default 'in', -- a removed guest keeps the row, so that the link does not let them in again
    came_at  timestamptz not null default now(),
    constraint link_guests_state_known check (state in ('in', 'declined', 'removed'))
);
create unique index link_guests_key on link_guests (link_id, user_id);
create index link_guests_by_user on link_guests (user_id);

-- The first reason that a link lets nobody in, or 'open'.
create function state_of(l links) returns text language sql stable as $$
    select case when l.closed_at is not null then 'closed' when least(l.expires_at, l.until) <= now() then 'expired'
        when l.used >= l.uses then 'used_up' else 'open' end $$;

create or replace view v_entitlements as
    select user_id, course_id, null::bigint as lesson_id, invited_at as since, until, guest_id::text as source,
           'guest list' as cause, false as by_rule
    from guests where user_id is not null
    union all
    select g.user_id, l.course_id, null::bigint, g.came_at, l.until, g.guest_id::text, 'guest list', false
    from link_guests g join links l using (link_id) where g.state = 'in';

create or replace view v_personal_data as
    select user_id, jsonb_build_object('course_id', course_id, 'email', email, 'until', until, 'invited_at', invited_at) as data,
        null::bigint[] as courses
    from guests where user_id is not null
    union all
    select g.user_id, jsonb_build_object('course_id', l.course_id, 'until', l.until, 'came_by_link_at', g.came_at,
        'state', g.state), null::bigint[]
    from link_guests g join links l using (link_id)
    union all
    select made_by, jsonb_build_object('course_id', course_id, 'link', name, 'made_at', created_at), null::bigint[]
    from links where made_by is not null;

-- For web-gateway: a person who proves one of these addresses gets an account, though no course lists them.
create view v_awaited_emails as
    select lower(email) as email from guests where user_id is null and coalesce(until > now(), true);
create index guests_awaited on guests (lower(email)) where user_id is null;
