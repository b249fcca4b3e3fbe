-- Other daemons read one view of each kind, which combines the rows of all topics.

create or replace view v_personal_data as
    select * from drafts_personal_data;

create or replace view v_problems as
    select * from drafts_problems
    union all select * from sending_problems;

create or replace view v_today as
    select *, null::text as title, null::text as time_zone, false as is_at_venue
    from (select * from editor_today union all select * from sending_today) t;

create or replace view v_sources as
    select 'post-' || l.code as tracking_tag, p.course_id, coalesce(nullif(p.subject_title, ''), left(p.texts[1], 60)) as title,
        'Post' as note, '/admin/posts/' || post_id as path, p.send_at as event_starts_at, null::text as return_path
    from posts p join links l using (post_id);
