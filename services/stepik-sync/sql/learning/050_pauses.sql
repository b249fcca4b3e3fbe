-- Who may not call Stepik after a 429 (handlers/course_gate.hpp).

create or replace view current_pauses as
    select course_id, stepik_user_id, paused_until
    from credential_pauses
    where paused_until > now();

-- A whole course is paused while two of its credentials are, or while the application that reads its
-- gradebook is.
create or replace view paused_courses as
    select course_id, max(p.paused_until) as paused_until
    from (
      select *, row_number() over (partition by course_id order by paused_until desc) as place
      from current_pauses
    ) p
    join courses c using (course_id)
    where p.place = 2 or (p.stepik_user_id = 0 and c.progress_source = 'grade_book')
    group by course_id;

create or replace view paused_applications as
    select course_id, max(paused_until) as paused_until
    from (
      table paused_courses
      union all
      select course_id, paused_until
      from current_pauses
      where stepik_user_id = 0
    ) p
    group by course_id;

-- A student has one token for all courses without a gradebook.
create or replace view paused_students as
    select c.course_id, p.stepik_user_id
    from current_pauses p, courses c
    where c.progress_source = 'student_tokens';
