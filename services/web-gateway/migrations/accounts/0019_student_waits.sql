-- Each student's latest period with no lesson to solve, whatever the cause. Days of inactivity count from its end.
-- The gateway writes it every minute, with at_risk_students.
create table student_waits (
    course_id bigint not null,
    stepik_user_id bigint not null,
    began_at timestamptz not null, -- -infinity: the student had left nothing undone
    ended_at timestamptz not null, -- infinity: it lasts
    primary key (course_id, stepik_user_id)
);
