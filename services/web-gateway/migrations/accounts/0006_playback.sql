-- Links to the player, and what students have watched.

-- A link works once, for a minute, in the session that asked for it, so that no page, log or history holds the
-- student's code.
create table play_links (
    link_id uuid primary key, -- the link is an HMAC of it under our key: this table alone plays nothing
    id_hash bytea not null, -- SHA-256 of the link's token
    session_id uuid not null references sessions on delete cascade,
    user_id uuid not null references users on delete cascade,
    course_id bigint not null,
    lesson_id bigint not null,
    part integer not null,
    created_at timestamptz not null default now(),
    expires_at timestamptz not null,
    used_at timestamptz,
    diagnosis_request_id uuid, -- its player did not start: the request to find out why
    -- The seconds already added to `playback_positions`; a player reports its total since it started.
    played_seconds integer not null default 0,
    constraint play_links_id_hash_size check (octet_length(id_hash) = 32)
);
create unique index play_links_id_hash_key on play_links (id_hash);
create index play_links_by_session on play_links (session_id, lesson_id);
create index play_links_by_user on play_links (user_id);
create index play_links_by_expiry on play_links (expires_at);

-- Who has played a lesson's video. Play links live for an hour, and the audit log knows only who asked.
create table lesson_views (
    course_id bigint not null,
    lesson_id bigint not null,
    user_id uuid not null references users on delete cascade,
    first_at timestamptz not null default now(),
    last_at timestamptz not null default now(),
    play_count integer not null default 1,
    -- How often each of two accounts had played the lesson when they were merged. Billing shows a seller what was
    -- bought twice only if one of the two purchases was never opened.
    plays_of_kept_account integer not null default 0,
    plays_of_merged_account integer not null default 0,
    primary key (course_id, lesson_id, user_id)
);
create index lesson_views_by_time on lesson_views (last_at);
create index lesson_views_by_user on lesson_views (user_id);

-- Students with an open page, whose results stepik-sync reads more often. Unlogged, because each gateway rewrites its
-- row every few seconds.
create unlogged table online_students (
    gateway text primary key,
    stepik_user_ids bigint[] not null,
    until timestamptz not null -- expires, because a killed gateway cannot clean up
);

-- Playback resumes where the student stopped, on any device.
create table playback_positions (
    user_id uuid not null references users on delete cascade,
    course_id bigint not null,
    lesson_id bigint not null,
    part integer not null,
    position integer not null default 0, -- seconds from the beginning, where the student was last
    played_seconds integer not null default 0, -- seconds, however often
    ended_at timestamptz, -- seen to the end for the first time
    first_at timestamptz not null default now(),
    last_at timestamptz not null default now(),
    primary key (user_id, course_id, lesson_id, part)
);
create index playback_positions_by_lesson on playback_positions (course_id, lesson_id);
