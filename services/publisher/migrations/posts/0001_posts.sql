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
    ai_generated_texts text[] not null default '{}',
    ad_label text not null default '', -- the ad disclosure that a law may require
    has_poster boolean not null default true,
    -- The texts are unchanged templates, and the author allows publishing when its facts change after approval.
    skips_reapproval boolean not null default false,
    send_at timestamptz not null,
    late_policy text not null default 'send' check (late_policy in ('send', 'skip', 'ask')),
    -- held: approved, but needs reapproval. done: no placement waits. cancelled: what is published is unpublished. A
    -- post that is published never becomes a draft again: a correction is saved and approved in one transaction.
    state text not null default 'draft' check (state in ('draft', 'approved', 'held', 'done', 'cancelled')),
    hold_reason text check (hold_reason in ('facts_changed', 'subject_gone', 'late')),
    approved_facts jsonb, -- what the approver saw
    revision integer not null default 1, -- grows with each change; an approval names the revision that was seen
    created_by uuid,
    created_at timestamptz not null default now(),
    approved_by uuid,
    approved_at timestamptz,
    -- Null: the approvers have been notified.
    approval_reminder_at timestamptz default now() + interval '5 minutes',
    check ((state = 'held') = (hold_reason is not null))
);
create index posts_by_time on posts (course_id, send_at);
create index posts_by_subject on posts (subject_kind, subject_id);
create index posts_to_approve on posts (course_id, send_at) where state in ('draft', 'held');
create index posts_due on posts (send_at) where state = 'approved';
create index posts_to_ask_about on posts (approval_reminder_at) where state = 'draft' and approval_reminder_at is not null;

-- A post in one channel.
create table placements (
    placement_id uuid primary key default gen_random_uuid(),
    post_id uuid not null references posts on delete cascade,
    channel_id uuid not null, -- telegram.v_channels
    text_variant_number smallint not null default 1 check (text_variant_number in (1, 2)), -- which of the post's texts
    -- In the URL of the post's link, /p/<code>. Orders from there have tracking_tag = 'post-<code>'.
    code text not null unique default left(replace(gen_random_uuid()::text, '-', ''), 12),
    -- asked: requested from telegram-bot. unsure: Telegram received the call and never responded.
    state text not null default 'waiting'
        check (state in ('waiting', 'requested', 'sent', 'refused', 'missed', 'unconfirmed', 'withdrawn')),
    reason text not null default '',
    sent_at timestamptz,
    url text, -- of the message in Telegram
    requested_revision integer not null default 0, -- of the last post_requested
    attempt integer not null default 0,
    requested_at timestamptz, -- of the last post_requested
    recent_edit_count integer not null default 0, -- in a row, each within 15 minutes of the last
    not_after timestamptz, -- as in post_requested
    requested_content text not null default '', -- text and image of the last post_requested
    is_pending boolean not null default false, -- the last post_requested has no outcome yet
    subject_facts_at_publication jsonb, -- with which the post was published
    latest_subject_facts jsonb, -- the last that were known
    is_gone boolean not null default false, -- the post says that its subject is gone
    auto_update_until timestamptz, -- later changes of the facts cause no edit
    is_stale boolean not null default false, -- the post was corrected or cancelled since
    problem_since timestamptz, -- needs attention: state is refused or unsure, or an edit has failed
    retried_at timestamptz,
    unique (post_id, channel_id)
);
create index placements_awaited on placements (requested_at) where is_pending;
create index placements_followed on placements (auto_update_until) where auto_update_until is not null;
create index placements_stale on placements (post_id) where is_stale;
create index placements_in_trouble on placements (problem_since) where problem_since is not null;

-- The backgrounds of posters, uploaded by the author or made by a model.
create table pictures (
    post_id uuid primary key references posts on delete cascade,
    picture_id uuid not null default gen_random_uuid(), -- new with each image
    jpeg bytea not null, -- encoded by us
    is_ai_generated boolean not null
);
