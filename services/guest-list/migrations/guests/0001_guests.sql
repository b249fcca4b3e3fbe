-- A colleague or a reviewer sees a course's videos without passing its lessons.

create table guests (
    guest_id uuid primary key,
    course_id bigint not null,
    email text not null, -- as entered by the author
    user_id uuid, -- the guest's account; null: no account has this address yet
    until timestamptz, -- null: no end date
    invited_at timestamptz not null default now(),
    invited_by text not null default '', -- the actor, as in the audit log
    accepted_at timestamptz, -- null: not yet, or the guest needed no confirmation
    email_owner_id uuid -- the account with this address, if any
);
create unique index guests_key on guests (course_id, lower(email));
create index guests_by_user on guests (user_id);
create index guests_by_holder on guests (coalesce(user_id, email_owner_id));
create index guests_awaited on guests (lower(email)) where user_id is null;
