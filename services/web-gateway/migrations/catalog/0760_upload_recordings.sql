-- Why: an author puts the recording of a live stream into a lesson. stage sends the file, and never sees the course's key.

-- The last wish for each show.
create table uploads (
    show_id    uuid primary key,
    upload_id  uuid not null default gen_random_uuid(),
    course_id  bigint not null references courses on delete cascade,
    lesson_id  bigint not null,
    title      text not null, -- of the video in the lesson
    file_title text not null, -- the video is found at Boomstream by this title
    upload_url text,          -- while waiting; null: Boomstream has the file already
    state      text not null default 'waiting'
        check (state in ('waiting', 'done', 'not_arrived', 'not_processed', 'not_attached')),
    boom_media text,
    asked_at   timestamptz not null default now(),
    look_at    timestamptz not null default now()
);

-- A video that the author has taken out of the lesson again leaves no row.
create view v_uploads as
    select show_id, upload_id, lesson_id, upload_url, state, boom_media from uploads u
    where state <> 'done' or exists (select from lesson_media m where (m.course_id, m.boom_media) = (u.course_id, u.boom_media));
