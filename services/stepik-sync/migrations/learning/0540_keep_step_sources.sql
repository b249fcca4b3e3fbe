-- Why: an author takes exam questions from the course's own steps, and only this daemon may call Stepik.

-- The last questions_wanted of each course that was answered.
create table step_readings (
    course_id  bigint primary key,
    request_id uuid not null,
    outcome    text not null check (outcome in ('read', 'refused', 'failed')),
    read_at    timestamptz not null default now()
);

create table step_sources (
    course_id bigint not null references step_readings on delete cascade,
    step_id   bigint not null,
    block     text not null, -- JSON as Stepik sent it, with the right answers; empty: Stepik did not give the step
    primary key (course_id, step_id)
);

create view v_step_readings as select course_id, request_id, outcome, read_at from step_readings;

-- A daemon that reads this view must show its rows to nobody but the course's staff.
create view v_step_sources as
    select course_id, step_id, b.block, s.position, lesson_id, l.lesson_title, l.module_position, l.lesson_position
    from step_sources b join v_steps s using (course_id, step_id) join v_structure l using (course_id, lesson_id);
