-- Views and functions over the tables of migrations/posts/0001_posts.sql.

-- For a post that is done, `status` reflects the outcome of its placements.
create or replace view post_statuses as
    select p.post_id, p.course_id, p.subject_title, p.send_at,
        case when p.state not in ('approved', 'done') then p.state
            when c.unconfirmed > 0 then 'unconfirmed'
            when p.state = 'approved' and c.sent < c.placed or c.asked > 0 then 'approved'
            when c.sent = 0 then 'unsent'
            when c.sent < c.placed then 'partly_sent'
            else 'sent' end as status
    from posts p, lateral (
        select count(*) as placed, count(*) filter (where state = 'sent') as sent,
            count(*) filter (where state = 'requested') as asked, count(*) filter (where state = 'unconfirmed') as unconfirmed
        from placements where post_id = p.post_id) c;

-- The posts for the page Today. A draft with a channel is listed from a day before its time until a week after it.
create or replace view editor_today as
    select 'post_draft' as kind, array[course_id] as courses, send_at as since,
        '/admin/posts/' || post_id as path, null::text as currency, null::bigint as amount
    from posts p where state = 'draft' and send_at between now() - interval '7 days' and now() + interval '24 hours'
        and exists (select from placements l where l.post_id = p.post_id)
    union all select 'post_held', array[course_id], send_at, '/admin/posts/' || post_id, null, null
    from posts where state = 'held';

-- Each copy of a post copies its image, so one author could fill the disk. The posts with the earliest times lose
-- their images, and get plain posters.
create or replace function limit_stored_images() returns trigger language plpgsql as $$
begin
    delete from posts.pictures where post_id in (select post_id from posts.pictures where post_id in (
            select post_id from posts.pictures join posts.posts p using (post_id)
            where p.course_id = (select course_id from posts.posts where post_id = new.post_id) and post_id <> new.post_id
            order by p.state = 'cancelled', p.send_at desc offset 999)
        for update skip locked);
    return null;
end $$;
create or replace trigger limit_stored_images after insert on pictures for each row execute function limit_stored_images();

-- The reminder is delayed by five minutes after each change, so that nobody is notified while the author is still
-- writing.
create or replace function delay_approval_request() returns trigger language plpgsql as $$
begin
    new.approval_reminder_at := now() + interval '5 minutes';
    return new;
end $$;
create or replace trigger delay_approval_request before update on posts for each row
    when (new.state = 'draft' and (old.state <> 'draft' or new.revision <> old.revision))
    execute function delay_approval_request();

-- The posts that await approval. A draft without a channel can't be approved, so it is left out.
create or replace view v_waiting_posts as
    select post_id, course_id, subject_title as title, send_at from posts p
    where state = 'held' or state = 'draft' and exists (select from placements l where l.post_id = p.post_id);
