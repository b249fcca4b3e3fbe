-- Events, tickets and pages in the staff's search (docs/reference/extending.md).

create or replace view v_search_results as
    select 'event'::text as kind, guarding_courses(show_id, course_id) as courses, false as for_authors,
        title, '/admin/events/' || show_id as path,
        case state when 'draft' then 'Draft' when 'cancelled' then 'Event cancelled' end as note,
        null::uuid as user_id, null::text as detail, starts_at as since, time_zone, not is_online as is_at_venue,
        null::text as currency, null::bigint as amount,
        null::uuid as match_user, show_id as match_id, null::text as match_code, accounts.search_key(title) as match_key
    from shows
    union all
    select 'ticket', guarding_courses(s.show_id, s.course_id), false, '№ ' || t.number || ' · ' || s.title,
        '/admin/events/' || s.show_id || '/people?q=' || t.number, null,
        t.holder_id, t.holder_name, s.starts_at, s.time_zone, not s.is_online, null, null,
        t.holder_id, t.ticket_id, t.number::text, t.name_search_key
    from tickets t join shows s using (show_id) where t.state = 'valid';

create or replace view v_staff_pages as select '/admin/events/season-passes' as path, 'Season passes' as page_name;
