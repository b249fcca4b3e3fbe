-- Why: the calendar, the API and Today say the same about where a post stands.

-- `status` tells a post that is done apart by what became of its placements.
create view post_statuses as
    select p.post_id, p.course_id, p.subject_title, p.send_at,
        case when p.state not in ('approved', 'done') then p.state
            when c.unsure > 0 then 'unsure'
            when p.state = 'approved' and c.sent < c.placed or c.asked > 0 then 'approved'
            when c.sent = 0 then 'unsent'
            when c.sent < c.placed then 'partly_sent'
            else 'sent' end as status
    from posts p, lateral (
        select count(*) as placed, count(*) filter (where state = 'sent') as sent,
            count(*) filter (where state = 'asked') as asked, count(*) filter (where state = 'unsure') as unsure
        from placements where post_id = p.post_id) c;

create index posts_to_approve on posts (course_id, send_at) where state in ('draft', 'held');

-- A draft with a channel waits from a day before its time until a week after it. `posts` puts the calendar into the menu.
create view editor_today as
    select 'posts' as kind, array[course_id] as courses, created_at as since, null::text as path,
        null::text as currency, null::bigint as amount
    from posts
    union all select 'post_draft', array[course_id], least(send_at, now()), '/admin/posts/' || post_id, null, null
    from posts p where state = 'draft' and send_at between now() - interval '7 days' and now() + interval '24 hours'
        and exists (select from placements l where l.post_id = p.post_id)
    union all select 'post_held', array[course_id], least(send_at, now()), '/admin/posts/' || post_id, null, null
    from posts where state = 'held';
