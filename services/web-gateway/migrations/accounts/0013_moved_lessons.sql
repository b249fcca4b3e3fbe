-- The lessons that were unlocked in an account that was merged into this one, or that had its Stepik ID before. A row
-- unlocks nothing by itself: it only says that the lesson is not new, so that a paused course does not hold it back.
create table moved_lessons (
    user_id uuid not null references users on delete cascade,
    course_id bigint not null,
    lesson_id bigint not null,
    primary key (user_id, course_id, lesson_id)
);

insert into moved_lessons select distinct user_id, course_id, lesson_id from merged_grants;
