-- Authors plan posts about what they sell, and each post goes to each of its channels once.

create table posts (
    post_id uuid primary key,
    course_id bigint not null, -- who may sell this course may change the post
    subject_kind text not null check (subject_kind in ('product', 'course', 'show', 'lesson', 'none')),
    subject_id text not null, -- the UUID of a product or show; Stepik's id of a course or lesson; empty for none
    subject_title text not null default '', -- as it was at the last change; the subject may be gone
    locale text not null check (locale in ('en', 'ru', 'uk')),
    time_zone text not null, -- in which the author has typed send_at
    -- Markdown with placeholders such as {{price}}. A second text is compared with the first.
    texts text[] not null check (cardinality(texts) between 1 and 2),
    -- What a model has last written for this post. Errors that stem from these texts can't be confirmed.
    model_texts text[] not null default '{}',
    ad_mark text not null default '', -- the ad disclosure that a law may require
    has_poster boolean not null default true,
    -- The texts are unchanged templates, and the author allows publishing when its facts change after approval.
    is_trusted boolean not null default false,
    send_at timestamptz not null,
    if_late text not null default 'send' check (if_late in ('send', 'skip', 'ask')),
    -- held: approved, but needs reapproval. done: no placement waits. cancelled: what is published is unpublished. A
    -- post that is published never becomes a draft again: a correction is saved and approved in one transaction.
    state text not null default 'draft' check (state in ('draft', 'approved', 'held', 'done', 'cancelled')),
    held_because text check (held_because in ('facts_changed', 'subject_gone', 'late')),
    approved_facts jsonb, -- what the approver saw
    revision integer not null default 1, -- grows with each change; an approval names the revision that was seen
    created_by uuid,
    created_at timestamptz not null default now(),
    approved_by uuid,
    approved_at timestamptz,
    -- Null: the approvers have been notified.
    ask_approval_at timestamptz default now() + interval '5 minutes',
    check ((state = 'held') = (held_because is not null))
);
create index posts_by_time on posts (course_id, send_at);
create index posts_by_subject on posts (subject_kind, subject_id);
create index posts_to_approve on posts (course_id, send_at) where state in ('draft', 'held');
create index posts_due on posts (send_at) where state = 'approved';
create index posts_to_ask_about on posts (ask_approval_at) where state = 'draft' and ask_approval_at is not null;

-- A post in one channel.
create table placements (
    placement_id uuid primary key default gen_random_uuid(),
    post_id uuid not null references posts on delete cascade,
    channel_id uuid not null, -- telegram.v_channels
    variant smallint not null default 1 check (variant in (1, 2)), -- which of the post's texts
    -- In the URL of the post's link, /p/<code>. Orders from there have came_by = 'post-<code>'.
    code text not null unique default left(replace(gen_random_uuid()::text, '-', ''), 12),
    -- asked: requested from telegram-bot. unsure: Telegram received the call and never responded.
    state text not null default 'waiting'
        check (state in ('waiting', 'asked', 'sent', 'refused', 'missed', 'unsure', 'withdrawn')),
    reason text not null default '',
    sent_at timestamptz,
    url text, -- of the message in Telegram
    asked_revision integer not null default 0, -- of the last post_wanted
    attempt integer not null default 0,
    asked_at timestamptz, -- of the last post_wanted
    quick_edits integer not null default 0, -- in a row, each within 15 minutes of the last
    not_after timestamptz, -- as in post_wanted
    asked_content text not null default '', -- text and image of the last post_wanted
    is_awaited boolean not null default false, -- the last post_wanted has no outcome yet
    first_facts jsonb, -- with which the post was published
    last_facts jsonb, -- the last that were known
    is_gone boolean not null default false, -- the post says that its subject is gone
    follows_until timestamptz, -- later changes of the facts cause no edit
    is_stale boolean not null default false, -- the post was corrected or cancelled since
    trouble_since timestamptz, -- needs attention: state is refused or unsure, or an edit has failed
    retried_at timestamptz,
    unique (post_id, channel_id)
);
create index placements_awaited on placements (asked_at) where is_awaited;
create index placements_followed on placements (follows_until) where follows_until is not null;
create index placements_stale on placements (post_id) where is_stale;
create index placements_in_trouble on placements (trouble_since) where trouble_since is not null;

-- The backgrounds of posters, uploaded by the author or made by a model.
create table pictures (
    post_id uuid primary key references posts on delete cascade,
    picture_id uuid not null default gen_random_uuid(), -- new with each image
    jpeg bytea not null, -- encoded by us
    is_by_model boolean not null
);

-- For a post that is done, `status` reflects the outcome of its placements.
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

-- A draft with a channel waits from a day before its time until a week after it.
create view editor_today as
    select 'post_draft' as kind, array[course_id] as courses, send_at as since,
        '/admin/posts/' || post_id as path, null::text as currency, null::bigint as amount
    from posts p where state = 'draft' and send_at between now() - interval '7 days' and now() + interval '24 hours'
        and exists (select from placements l where l.post_id = p.post_id)
    union all select 'post_held', array[course_id], send_at, '/admin/posts/' || post_id, null, null
    from posts where state = 'held';

-- Each copy of a post copies its image, so one author could fill the disk. The posts with the earliest times lose
-- their images, and get plain posters.
create function limit_stored_images() returns trigger language plpgsql as $$
begin
    delete from posts.pictures where post_id in (select post_id from posts.pictures where post_id in (
            select post_id from posts.pictures join posts.posts p using (post_id)
            where p.course_id = (select course_id from posts.posts where post_id = new.post_id) and post_id <> new.post_id
            order by p.state = 'cancelled', p.send_at desc offset 999)
        for update skip locked);
    return null;
end $$;
create trigger limit_stored_images after insert on pictures for each row execute function limit_stored_images();

-- Nobody is notified while the author still writes. A draft that has changed, or has lost its approval, waits again.
create function delay_approval_request() returns trigger language plpgsql as $$
begin
    new.ask_approval_at := now() + interval '5 minutes';
    return new;
end $$;
create trigger delay_approval_request before update on posts for each row
    when (new.state = 'draft' and (old.state <> 'draft' or new.revision <> old.revision))
    execute function delay_approval_request();

-- A draft without a channel can't be approved, so it waits for nobody.
create view v_waiting_posts as
    select post_id, course_id, subject_title as title, send_at from posts p
    where state = 'held' or state = 'draft' and exists (select from placements l where l.post_id = p.post_id);
