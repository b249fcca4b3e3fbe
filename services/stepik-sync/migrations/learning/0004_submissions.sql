-- Discovery by submissions. Students' answers are never stored.

-- The lessons whose submissions are polled.
create table lesson_polls (
    course_id bigint not null,
    lesson_id bigint not null,
    step_id bigint not null, -- the lesson's last task
    polled_at timestamptz not null default '-infinity', -- even if the poll failed
    listed_at timestamptz, -- the start of the last successful poll
    -- Its first page. The highest id would not do, because a slowly graded submission appears below newer ones.
    submission_ids bigint[] not null default '{}',
    primary key (course_id, lesson_id)
) with (fillfactor = 50);

-- Who has been seen to solve a lesson's last task. A pass without a row here is one that the hints have missed.
create table submission_hints (
    course_id bigint not null,
    lesson_id bigint not null,
    stepik_user_id bigint not null,
    seen_at timestamptz not null default now(),
    primary key (course_id, lesson_id, stepik_user_id)
);
