-- Each stream is recorded, joined into one file when it ends, kept for a time, and may be added to a lesson.

-- The files are MEDIA_DIR/recordings/<show_id>/<version>.mp4 and index.m3u8. The segments have no rows: the folder is
-- read.
create table recordings (
    show_id uuid primary key references streams on delete cascade,
    state text not null default 'pending' check (state in ('pending', 'joining', 'ready', 'failed', 'deleted')),
    stream_ended_at timestamptz not null default clock_timestamp(), -- when the stream last ended
    problem text check (problem in ('nothing', 'storage_full', 'broken')),
    attempt_count integer not null default 0,
    retry_at timestamptz,
    next_version uuid, -- of the concatenation in progress
    version uuid,
    concatenated_until timestamptz, -- segments of earlier times are in `version`, or the author has deleted them
    seconds integer not null default 0,
    bytes bigint not null default 0,
    skipped_segment_count integer not null default 0, -- broken or empty segments
    reencoded_segment_count integer not null default 0, -- segments of another size or codec
    paused_seconds integer not null default 0, -- of the stream, while the disk was full
    is_cleaned_up boolean not null default true, -- the show's folder holds nothing but `version`
    is_notified boolean not null default false,
    last_notified_user_id uuid, -- the cursor of the notifications, until is_notified
    delete_at timestamptz not null default now(), -- the earliest time; each access check can postpone it
    deletion_warned_at timestamptz,
    check ((state = 'failed') = (problem is not null))
);
create index recordings_with_work on recordings (show_id)
    where state in ('pending', 'joining') or retry_at is not null or not is_cleaned_up or state = 'ready' and not is_notified;
create index recordings_to_delete on recordings (delete_at) where state in ('ready', 'failed');

-- The disk of MEDIA_DIR, as the instance with the folder last saw it.
create table recording_disk (
    is_singleton boolean primary key default true check (is_singleton),
    hours_left integer not null
);

-- The times in which the disk was too full to record.
create table recording_pauses (
    started_at timestamptz primary key default clock_timestamp(),
    ended_at timestamptz
);
create unique index recording_pause_is_single on recording_pauses ((true)) where ended_at is null;

-- A row is written before the first byte goes to Boomstream, so no upload is sent twice.
create table uploads (
    upload_id uuid primary key, -- of catalog.v_uploads
    started_at timestamptz not null default now(),
    ended_at timestamptz
);
