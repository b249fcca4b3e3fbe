-- Why: authors plan posts about what they sell, and each post goes to each of its channels once.

create table posts (
    post_id uuid primary key,
    course_id bigint not null, -- who may sell this course may change the post
    subject_kind text not null check (subject_kind in ('product', 'course', 'show', 'lesson')),
    subject_id text not null,  -- the UUID of a product or show; Stepik's id of a course or lesson
    subject_title text not null default '', -- as it was at the last change; the subject may be gone
    locale text not null check (locale in ('en', 'ru', 'uk')),
    time_zone text not null,   -- in which the author has typed send_at
    -- Plain text with slots such as {{price}}. A second text is compared with the first.
    texts text[] not null check (cardinality(texts) between 1 and 2),
    -- What a model has last written for this post. Faults that stem from these texts can't be confirmed.
    model_texts text[] not null default '{}',
    ad_mark text not null default '', -- the line that a law may ask of advertising
    has_poster boolean not null default true,
    -- The texts are unchanged templates, and the author lets the post go out when its facts change after approval.
    is_trusted boolean not null default false,
    send_at timestamptz not null,
    if_late text not null default 'send' check (if_late in ('send', 'skip', 'ask')),
    -- held: approved, but a person has to look again. done: no placement waits. cancelled: what is out is withdrawn.
    -- A post that is out never becomes a draft again: a correction is saved and approved in one transaction.
    state text not null default 'draft' check (state in ('draft', 'approved', 'held', 'done', 'cancelled')),
    held_because text check (held_because in ('facts_changed', 'subject_gone', 'late')),
    approved_facts jsonb, -- what the approver saw
    revision integer not null default 1, -- grows with each change; an approval names the revision that was seen
    created_by uuid,
    created_at timestamptz not null default now(),
    approved_by uuid,
    approved_at timestamptz,
    check ((state = 'held') = (held_because is not null))
);
create index posts_by_time on posts (course_id, send_at);
create index posts_by_subject on posts (subject_kind, subject_id);

-- A post in one channel.
create table placements (
    placement_id uuid primary key default gen_random_uuid(),
    post_id uuid not null references posts on delete cascade,
    channel_id uuid not null, -- telegram.v_channels
    variant smallint not null default 1 check (variant in (1, 2)), -- which of the post's texts
    -- In the address of the post's link, /p/<code>. Orders from there have came_by = 'post-<code>'.
    code text not null unique default left(replace(gen_random_uuid()::text, '-', ''), 12),
    -- asked: telegram-bot has been told. unsure: Telegram took the call and never answered.
    state text not null default 'waiting'
        check (state in ('waiting', 'asked', 'sent', 'refused', 'missed', 'unsure', 'withdrawn')),
    reason text not null default '',
    sent_at timestamptz,
    url text, -- of the message in Telegram
    unique (post_id, channel_id)
);
