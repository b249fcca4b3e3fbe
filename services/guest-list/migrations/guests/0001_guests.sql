-- A colleague or a reviewer sees a course's videos without passing its lessons.

create table guests (
    guest_id uuid primary key,
    course_id bigint not null,
    email text not null, -- as the author wrote it down
    user_id uuid, -- whose it is; null: nobody here has this address yet
    until timestamptz, -- null: without end
    invited_at timestamptz not null default now(),
    invited_by text not null default '', -- who, as the audit log has it
    address_of uuid -- who has the address; null: nobody here
);
create unique index guests_key on guests (course_id, lower(email));
create index guests_by_user on guests (user_id);
create index guests_by_holder on guests (coalesce(user_id, address_of));
create index guests_awaited on guests (lower(email)) where user_id is null;
