-- Why: staff give one student an end of access to a course, as a whole course has one. The reason is in the audit log.
-- Code before this migration still works: it ignores these ends.

create table student_ends (
    user_id      uuid not null references users on delete cascade,
    course_id    bigint not null,
    access_until timestamptz not null,
    primary key (user_id, course_id)
);
create index on student_ends (access_until);

create view v_student_ends as select user_id, course_id, access_until from student_ends;
