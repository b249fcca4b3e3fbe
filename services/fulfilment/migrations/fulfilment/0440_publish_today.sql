-- Why: the staff's first page says how much homework waits, and the menu has Homework only for courses with packages.
-- Code before this migration still works: it only adds a view.

create view v_today as
    select 'homework' as kind, array[p.course_id] as courses, t.created_at as since,
           '/admin/work/tasks/' || t.task_id as path, null::text as currency, null::bigint as amount
    from tasks t join packages p using (package_id) where t.state = 'waiting'
    union all
    select 'packages', array[course_id], created_at, null, null, null from packages;
