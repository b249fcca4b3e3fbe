-- Views and functions over the tables of migrations/fulfilment/0001_tasks.sql.

-- A task with its display columns. "fulfilment.lease" adds the same to the tasks that it has just changed.
create or replace view task_rows as
    select t.task_id, t.number, t.package_id, t.order_id, t.user_id, t.day, t.address, t.comment, t.fields, t.state,
        t.failed_attempt_count, t.available_at, t.due_at, t.token, t.worker_id, t.is_started, t.leased_at, t.leased_until, t.created_at,
        t.ended_at, p.course_id, p.title, p.category, coalesce(f.name, '') as file, coalesce(l.result, '') as result,
        coalesce(w.name, '') as worker
    from tasks t join packages p using (package_id) left join files f using (task_id)
    left join lease_results l on l.token = t.token left join workers w on w.worker_id = t.worker_id;

-- The course's authors, and the members of its team who review homework.
create or replace function reviewers_of(course bigint) returns table (user_id uuid) language sql stable as $$
    select distinct user_id from accounts.v_staff_permissions where course_id = course and can_edit @> '{homework}' $$;
