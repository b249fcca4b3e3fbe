-- What billing adds to web-gateway's contacts (libs/slices/README.md).

create or replace view v_contacts as
    select user_id, course_id from order_courses
    union all select w.user_id, c.course_id from waitlist_entries w join product_contents c using (product_id);
