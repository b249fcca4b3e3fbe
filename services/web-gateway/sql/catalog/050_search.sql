-- Courses in the staff's search (libs/slices/README.md).

create or replace view v_search_results as
    select 'course' as kind, array[course_id] as courses, false as for_authors,
        coalesce(nullif(title, ''), course_id::text) as title, '/admin/courses/' || course_id as path, null as note,
        null::uuid as user_id, null as detail, null::timestamptz as since, null as time_zone, false as is_at_venue,
        null as currency, null::bigint as amount,
        null::uuid as match_user, null::uuid as match_id, course_id::text as match_code,
        accounts.search_key(title) as match_key
    from v_course_titles;
