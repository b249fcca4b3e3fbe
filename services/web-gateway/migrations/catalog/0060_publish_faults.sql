-- Why: all readers of faults agree on which courses count (libs/faults). A paused course has no faults.
-- Code before this migration still works: it only adds a view.

create view v_open_faults as
    select f.slice, f.kind, f.course_id, coalesce(nullif(c.title, ''), c.course_id::text, '') as course_title, f.user_id, f.since,
           coalesce(f.n, 0) as n, coalesce(f.people, 0) as people, coalesce(f.detail, '') as detail,
           coalesce(f.reasons, '[]') as reasons
    from accounts.v_faults f left join courses c using (course_id)
    where f.course_id is null or c.state = 'connected';
