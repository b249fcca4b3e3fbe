-- What a contact's page shows beside the rows of other slices (libs/slices/README.md).

-- A note belongs to a course, so that other authors of the same person never read it.
create table contact_notes (
    note_id uuid primary key,
    user_id uuid not null references users on delete cascade, -- the contact
    course_id bigint not null,
    text text not null,
    written_by uuid references users on delete set null,
    written_at timestamptz not null default now()
);
create index contact_notes_by_user on contact_notes (user_id, course_id);
create index contact_notes_by_writer on contact_notes (written_by);
