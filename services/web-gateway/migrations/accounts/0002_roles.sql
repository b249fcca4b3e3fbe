-- Roles and course teams. A team member checks homework or helps students without access to the author's keys and
-- money.

-- What somebody may do beyond being a student, which everybody is. An author is one of given courses. Team members have
-- a row too, because every check for a staff account looks here.
create table user_roles (
    user_id uuid not null references users on delete cascade,
    role text not null,
    course_id bigint,
    given_at timestamptz not null default now(),
    -- For people without a second factor; second_factors.bot_unlocked_until counts for the others.
    bot_unlocked_until timestamptz,
    constraint user_roles_course check ((role = 'author') = (course_id is not null)),
    constraint user_roles_known check (role in ('author', 'support', 'ops', 'admin', 'member'))
);
create unique index user_roles_key on user_roles (user_id, role, coalesce(course_id, 0));

create table team_members (
    course_id bigint not null,
    user_id uuid not null references users on delete cascade,
    permissions text[] not null, -- names of slices::right
    joined_at timestamptz not null default now(),
    primary key (course_id, user_id)
);
create index on team_members (user_id);

-- `sales` and its sub-permissions. They hold in all courses of the seller, while the member is in the team of one of
-- them.
create table seller_permissions (
    seller_id uuid not null references users on delete cascade,
    user_id uuid not null references users on delete cascade,
    permissions text[] not null,
    primary key (user_id, seller_id)
);
create index on seller_permissions (seller_id);

-- A person joins a team by a link, and the owner confirms who accepted.
create table team_invitations (
    invitation_id uuid primary key,
    course_id bigint not null,
    token_hash bytea not null unique,
    permissions text[] not null,
    invited_by uuid references users on delete cascade, -- null: the admin token
    accepted_by uuid references users on delete cascade,
    is_approved_by_owner boolean not null default false,
    expires_at timestamptz not null -- of the link; after accepting, of the wait for the owner
);
create index on team_invitations (course_id);
create index on team_invitations (invited_by);
create index on team_invitations (accepted_by);
