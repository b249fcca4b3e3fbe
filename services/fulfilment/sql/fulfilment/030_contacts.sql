-- What fulfilment adds to web-gateway's contacts (docs/reference/extending.md).

-- Billing lists the buyers. Sending homework accepts a package that was a gift.
-- `offset 0` makes the planner look up each gift's tasks instead of joining all tasks (decision 109).
create or replace view v_contacts as
    select o.user_id, p.course_id from billing.v_goods_sales o join packages p on p.package_id = o.item_id
    where o.is_complimentary and exists (select from tasks t where t.user_id = o.user_id and t.order_id = o.order_id offset 0);

create or replace view v_contact_activity as
    select t.user_id, 'homework' as kind, array[p.course_id] as courses, true as for_authors, t.number, p.title,
        o.lesson_title as detail,
        case t.state when 'waiting' then 'awaiting review' when 'leased' then 'in review' when 'done' then 'reviewed'
            when 'failed' then 'review not completed' else 'submission cancelled' end as note,
        '/admin/homework/tasks/' || task_id as path, t.created_at as at, null::text as time_zone, false as is_at_venue,
        null::text as currency, null::bigint as amount, null::bigint as paid
    from tasks t join packages p using (package_id) left join task_topics o using (task_id);
