-- Courses and lessons in the staff's search (docs/reference/extending.md).

create or replace view v_search_results as
    select 'course' as kind, array[course_id] as courses, false as for_authors,
        coalesce(nullif(title, ''), course_id::text) as title, '/admin/courses/' || course_id as path, null as note,
        null::uuid as user_id, null as detail, null::timestamptz as since, null as time_zone, false as is_at_venue,
        null as currency, null::bigint as amount,
        null::uuid as match_user, null::uuid as match_id, course_id::text as match_code,
        accounts.search_key(title) as match_key
    from v_course_titles
    union all
    select 'lesson', array[course_id], false, s.lesson_title,
        '/admin/courses/' || course_id || '?lesson=' || s.lesson_id || '#lesson-' || s.lesson_id, null,
        null, c.title, null, null, false, null, null, null, null, null, accounts.search_key(s.lesson_title)
    from learning.v_structure s join v_course_titles c using (course_id)
    where not s.is_removed;
