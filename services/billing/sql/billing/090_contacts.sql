-- What billing adds to web-gateway's contacts (docs/reference/extending.md).

-- Students stay with a transferred course. Those who have only bought goods, such as tickets, from its former seller do not.
create or replace function is_contact_after_transfer(person uuid, course bigint) returns boolean
language plpgsql stable security definer set search_path = '' as $$
begin
    return exists (select from billing.order_courses c join billing.orders o using (order_id)
        join catalog.v_course_titles t using (course_id)
        cross join jsonb_to_recordset(o.contents) as part (course_id bigint, item_id uuid)
        where c.user_id = person and c.course_id = course and part.course_id = course
            and (part.item_id is null or o.created_at >= t.transferred_at));
end $$;

create or replace view v_contacts as
    select user_id, course_id from order_courses
    where course_id <> all (array(select t.course_id from catalog.v_course_titles t where t.transferred_at is not null))
        or is_contact_after_transfer(user_id, course_id)
    union all select w.user_id, c.course_id from waitlist_entries w join product_contents c using (product_id);
