-- Graduates and exam takers as audiences.

create or replace view v_audiences as
    select 'graduates' as kind, null::uuid as item_id, null::bigint as number, course_id, array[course_id] as guarded_by,
        '' as title, 0 as position
    from catalog.v_course_titles
    union all select kind, exam_id, null, course_id, array[course_id], title, 0
    from exams, unnest('{exam_takers, exam_passed}'::text[]) kind;

create or replace view v_audience_members as
    select 'graduates' as kind, null::uuid as item_id, unnest(c.courses) as course_id, c.user_id
    from certificates c where c.state <> 'withdrawn'
    union all select 'exam_takers', exam_id, course_id, user_id from exam_attempts join exams using (exam_id) where not is_preview
    union all select 'exam_passed', exam_id, course_id, user_id from exam_attempts join exams using (exam_id)
    where not is_preview and is_passed;
