-- Courses that staff have closed for one student. The reason is in the audit log. After an erasure, a closure is a row of
-- retained_restrictions with the lesson 0.
create table course_closures (
    user_id uuid not null references users on delete cascade,
    course_id bigint not null,
    message_to_student text,
    closed_at timestamptz not null default now(),
    primary key (user_id, course_id)
);
