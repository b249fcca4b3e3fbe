-- Why: an author asks for a subscription per video, and ticks the lessons that play for strangers. boomstream-grant reads both wishes
-- and makes the subscriptions. A wish that is made again has a new time, and so repeats what Boomstream had refused.
-- Code before this migration still works: it only adds a column, a table and views.

ALTER TABLE courses ADD COLUMN locks_asked_at timestamptz;

CREATE TABLE free_lessons (
    course_id bigint NOT NULL REFERENCES courses,
    lesson_id bigint NOT NULL,
    asked_at  timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (course_id, lesson_id)
);

CREATE VIEW v_lock_wishes AS SELECT course_id, locks_asked_at AS asked_at FROM courses WHERE locks_asked_at IS NOT NULL;
CREATE VIEW v_free_lesson_wishes AS SELECT course_id, lesson_id, asked_at FROM free_lessons;
