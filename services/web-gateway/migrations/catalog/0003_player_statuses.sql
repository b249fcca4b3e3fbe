-- Whether the players of a course's Boomstream project report playback. Without a row, that is not confirmed. Courses
-- with the same key have the same status.
create table player_statuses (
    course_id bigint primary key references courses on delete cascade,
    status text not null, -- 'silent': the author has seen a video play, and its player reported nothing
    constraint player_statuses_status_known check (status in ('reporting', 'silent'))
);
