-- Video metadata for pages, and the buyers through which visitors watch free lessons and staff preview videos.

-- The status, duration and poster of each attached video (storage/video_metadata.hpp).
create table media (
    course_id bigint not null, -- whose key reads it
    boom_media text not null,
    seconds int, -- null: not known
    poster_url text not null default '', -- at Boomstream; it may hold the video's code, so nobody else reads it
    poster_id uuid, -- our ID, which changes with the image; null: no poster
    poster bytea, -- JPEG, at most 40 KB
    next_fetch_at timestamptz not null default now(), -- when to refresh
    subscription_code text, -- for which `status` holds
    status text not null default 'not_checked'
        check (status in ('not_checked', 'ready', 'processing', 'missing', 'not_in_subscription')),
    status_since timestamptz not null default now(),
    checked_at timestamptz, -- the last conclusive answer
    was_ready boolean not null default false,
    is_rejected boolean not null default false, -- a buyer's call got "not found" since the video was last ready
    earned_count int not null default 0, -- students who have earned the video
    waiting_count int not null default 0, -- those of them whose buyer Boomstream has not confirmed
    next_count_at timestamptz not null default now(),
    title text not null default '', -- at Boomstream; only staff see it
    primary key (course_id, boom_media)
);
create index media_due on media (next_fetch_at);
create unique index media_by_poster on media (poster_id);

-- Incremented whenever the displayed metadata of a course's videos changes.
create table media_versions (
    course_id bigint primary key,
    version bigint not null default 1
);

-- A video of a free lesson, in the single subscription that the author has named for visitors.
create table free_videos (
    free_video_id uuid primary key default gen_random_uuid(),
    course_id bigint not null,
    boom_media text not null,
    subscription_code text not null,
    -- Copied from the catalog.
    is_wanted boolean not null default true,
    requested_at timestamptz not null,
    lesson_id bigint not null,
    part int not null,
    position int not null, -- in the course
    -- Job state.
    due_at timestamptz default now(), -- null: nothing to do after the claimed attempt
    claimed_until timestamptz,
    claim_count int not null default 0,
    failures int not null default 0, -- in a row
    problem text check (problem in ('refused', 'not_listed', 'not_single', 'device_ban', 'video_missing', 'buyer_missing',
        'devices_limited')),
    detail text not null default '', -- Boomstream's message
    unique (course_id, boom_media, subscription_code)
);

-- The buyer "visitors" of one day (UTC). Its code is no secret: the free lesson's page gives it to everybody.
create table visitor_buyers (
    free_video_id uuid not null references free_videos on delete cascade,
    day date not null,
    hash text not null,
    is_live boolean not null default false, -- false: written before the call, and not yet verified in the list
    primary key (free_video_id, day)
);

-- The buyer of a staff preview (storage/preview_buyers.hpp). The row exists for as long as Boomstream may have the buyer.
create table preview_buyers (
    preview_id uuid primary key,
    course_id bigint not null,
    boom_media text not null,
    subscription_code text not null,
    ends_at timestamptz not null,
    hash_ciphertext bytea not null, -- bound to (access.preview_buyers, hash_ciphertext, preview_id)
    is_live boolean not null default false,
    next_attempt_at timestamptz not null default now(), -- during a call, the end of its claim
    claim_count int not null default 0,
    error text not null default '' -- why Boomstream rejected the last call
);
