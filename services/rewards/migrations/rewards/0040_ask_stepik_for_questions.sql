-- Why: an author takes questions from the course's own steps, which stepik-sync reads on request.

-- The last request for each course. learning.v_step_readings names the last one that was answered.
create table step_requests (
    course_id  bigint primary key,
    request_id uuid not null,
    asked_at   timestamptz not null default now()
);
