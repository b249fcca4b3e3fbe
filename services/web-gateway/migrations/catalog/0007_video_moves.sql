-- Students keep a video that the author moves to another lesson (libs/courses' unlock_history.hpp).
create table video_moves (
    course_id bigint not null references courses,
    from_lesson_id bigint not null,
    to_lesson_id bigint not null,
    moved_at timestamptz not null,
    primary key (course_id, moved_at, from_lesson_id)
);
