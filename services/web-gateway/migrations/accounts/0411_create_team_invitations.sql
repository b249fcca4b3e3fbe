-- Why: a person comes into a team by a link, and the owner confirms who has come (decision 67).
-- Code before this migration still works: it does not know the table.

create table team_invitations (
    invitation_id uuid primary key,
    course_id     bigint not null,
    token_hash    bytea not null unique,
    rights        text[] not null,
    invited_by    uuid references users on delete cascade, -- null: the admin token
    accepted_by   uuid references users on delete cascade,
    is_confirmed  boolean not null default false,
    expires_at    timestamptz not null -- of the link; after accepting, of the wait for the owner
);
create index on team_invitations (course_id);
create index on team_invitations (invited_by);
create index on team_invitations (accepted_by);
create index on seller_rights (seller_id);
