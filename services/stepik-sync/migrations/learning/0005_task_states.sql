-- What keeps a student from solving a task now: dates, limits of submissions, and reviews.

alter table stepik_lessons
    add column begins_at timestamptz, -- its own date on Stepik, or else its module's
    add column closes_at timestamptz;

alter table stepik_steps
    add column is_reviewed boolean not null default false,
    add column max_submissions int not null default 0; -- 0: no limit

alter table lesson_progress
    add column tried_steps bigint[] not null default '{}', -- the missing steps that have submissions
    add column submission_counts int[] not null default '{}', -- one for each of tried_steps
    add column steps_in_review bigint[] not null default '{}', -- among tried_steps
    add column in_review_since timestamptz; -- since when every missing step waits for its review
create index lesson_progress_tried on lesson_progress (course_id, lesson_id) where tried_steps <> '{}';
create index lesson_progress_in_review on lesson_progress (course_id) where in_review_since is not null;

-- Only Stepik has the new facts, so the structure is read again, and the next sweep parses every row.
update courses set structure_due_at = least(structure_due_at, now());
update enrollments set results_digest = null;
