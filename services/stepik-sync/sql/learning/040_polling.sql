-- What the polling policy (domain/polling_policy.hpp) is told about students and lessons.

-- The task that most students solve last.
create or replace view last_tasks as
    select distinct on (course_id, lesson_id) course_id, lesson_id, step_id
    from stepik_steps s
    join stepik_lessons l using (course_id, lesson_id)
    where s.gradable and s.is_enabled and s.removed_at is null and l.removed_at is null
    order by course_id, lesson_id, s.position desc;

-- The students whose progress can be read. Only those with an account are worth a call of their own, but that
-- schema is migrated later.
create or replace view readable_students as
    select e.*
    from enrollments e
    join courses c using (course_id)
    where e.left_at is null
      and not e.is_teacher
      and (
        c.progress_source = 'grade_book'
        or exists (
          select from student_tokens t
          where t.stepik_user_id = e.stepik_user_id and t.lost_at is null
        )
      );
