-- Why: statements are written whole, so that they can be pasted into psql. What several of them must agree on stands
-- here.

-- A task with what people read beside it. "fulfilment.lease" adds the same to the tasks that it has just changed.
create view task_rows as
    select t.*, p.course_id, p.title, p.category, coalesce(f.name, '') as file, coalesce(l.said, '') as said,
        coalesce(w.name, '') as worker
    from tasks t join packages p using (package_id) left join files f using (task_id)
    left join lease_ends l on l.token = t.token left join workers w on w.worker_id = t.worker_id;
