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

create view v_own_contact_activity as
    select q.user_id, 'question' as kind, array_remove(array[q.course_id], null) as courses, false as for_authors,
        null::bigint as number, case when length(m.text) > 80 then left(m.text, 79) || '…' else m.text end as title,
        null::text as detail, case when q.waits_since is not null then 'awaiting reply' end as note,
        '/admin/questions/' || question_id as path, q.last_at as at, null::text as time_zone, false as is_at_venue,
        null::text as currency, null::bigint as amount, null::bigint as paid
    from questions q join question_messages m using (question_id) where m.nth = 1;
