-- What the bot adds to web-gateway's contacts (libs/slices/README.md).

create view v_contacts as
    select m.user_id, c.course_id from channel_members m join channels c using (channel_id)
    where m.user_id is not null and m.status = 'inside' and m.why is distinct from 'staff';
