-- What guest-list adds to web-gateway's contacts (libs/slices/README.md).

-- An invitation has a user_id only once it is accepted, or if the inviter knew the person before.
create view v_contacts as
    select user_id, course_id from guests where user_id is not null
    union all select g.user_id, l.course_id from link_guests g join links l using (link_id);
