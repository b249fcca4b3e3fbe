-- Invitation links. A person who opens one and accepts becomes a guest, until its uses are spent.

create table links (
    link_id uuid primary key, -- the link's URL token is this ID, signed
    course_id bigint not null,
    name text not null, -- for the staff alone; may be empty
    made_by uuid, -- the inviter shown on the page; null: an API client or a deleted account
    usage_limit integer not null, -- maximum number of guests
    use_count integer not null default 0, -- includes guests who have left
    expires_at timestamptz, -- when the link expires; null: never
    until timestamptz, -- when its guests' access ends; null: no end date
    closed_at timestamptz,
    created_at timestamptz not null default now(),
    constraint links_used_within_uses check (use_count between 0 and usage_limit)
);
create index links_by_course on links (course_id);
create index links_by_maker on links (made_by);

create table link_guests (
    guest_id uuid primary key,
    link_id uuid not null references links,
    user_id uuid not null,
    state text not null default 'in', -- a removed guest keeps the row and cannot use the link again
    arrived_at timestamptz not null default now(),
    constraint link_guests_state_known check (state in ('in', 'declined', 'removed'))
);
create unique index link_guests_key on link_guests (link_id, user_id);
create index link_guests_by_user on link_guests (user_id);
