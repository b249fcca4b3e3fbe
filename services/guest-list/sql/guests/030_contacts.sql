-- What guest-list adds to web-gateway's contacts (docs/reference/extending.md).

-- An invitation has a user_id only once it is accepted, or if the inviter knew the person before.
create or replace view v_contacts as
    select user_id, course_id from guests where user_id is not null
    union all select g.user_id, l.course_id from link_guests g join links l using (link_id);

create or replace view v_contact_activity as
    select g.user_id, 'guest' as kind, array[course_id] as courses, true as for_authors, null::bigint as number,
        coalesce(nullif(c.title, ''), course_id::text) as title, g.detail,
        case when g.state = 'declined' then 'later declined' when g.state = 'removed' then 'removed from guest list'
            when g.until <= now() then 'access expired' else 'has access' end as note,
        g.path, g.at, null::text as time_zone, false as is_at_venue,
        null::text as currency, null::bigint as amount, null::bigint as paid
    from (select user_id, course_id, '' as detail, 'in' as state, until, '/admin/guests/addresses/' || guest_id as path,
            invited_at as at
        from guests
        union all select g.user_id, l.course_id, l.name, g.state, l.until, '/admin/guests/links/' || link_id, g.arrived_at
        from link_guests g join links l using (link_id)) g
    left join catalog.v_course_titles c using (course_id);
