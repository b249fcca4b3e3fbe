-- The rows of the view waiting_students, counted for each course and kind of problem (storage/operations/waiting_counts.hpp).
create table waiting_counts (
    course_id bigint not null,
    kind text not null, -- empty: these rows belong to no problem
    videos bigint not null, -- a video counts once for each student
    without_grant bigint not null, -- those of them that access.v_video_statuses does not count as earned
    queued bigint not null,
    overdue bigint not null,
    students bigint not null,
    since timestamptz not null,
    lesson_titles text not null,
    error text, -- the most frequent one
    primary key (course_id, kind)
);

create table waiting_counts_run (
    is_singleton boolean primary key default true check (is_singleton),
    counted_at timestamptz not null default '-infinity'
);
insert into waiting_counts_run default values;
