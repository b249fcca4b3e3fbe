-- Why: a person's download of their data has the tries that the staff gave them.

create view given_tries_personal_data as
    select g.user_id, jsonb_build_object('exam', e.title, 'given_tries', g.tries, 'given_at', g.given_at) as data,
        null::bigint[] as courses
    from given_tries g join exams e using (exam_id);
