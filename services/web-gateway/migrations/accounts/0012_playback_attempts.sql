-- Evidence that students' players work.

alter table play_links
    add column boom_media text not null default '', -- the video that the link plays
    add column opens_window boolean not null default false; -- it works only in a window of its own, and never in a frame

-- Students whose player was opened, and has not reported playback. Any student's playback of the video deletes its rows.
create table playback_attempts (
    course_id bigint not null,
    boom_media text not null,
    user_id uuid not null references users on delete cascade,
    started_at timestamptz not null default now(), -- the student's first attempt since this video last played
    course_started_at timestamptz default now(), -- the same since any video of the course last played; null: none
    primary key (course_id, boom_media, user_id)
);
create index playback_attempts_by_user on playback_attempts (user_id);
