-- A streamed show has one stream, from its announcement to its recording. Its state follows the encoder and the clock,
-- even when a hook of the origin is lost.

-- The row is made when it is first needed. Until then the stream is waiting.
create table streams (
    show_id uuid primary key,
    state text not null default 'waiting' check (state in ('waiting', 'rehearsal', 'live', 'interrupted', 'ended')),
    state_since timestamptz not null default now(),
    started_at timestamptz, -- when the stream first became live
    ended_at timestamptz,
    scheduled_start_at timestamptz, -- the start that was announced when the stream began or ended
    key_salt uuid not null default gen_random_uuid(), -- the key is an HMAC of the salt
    encoder_id bigint, -- the origin's ID of the one connection that may send
    encoder_connected_at timestamptz, -- set until the origin is known to have no connection for this show
    notified_offline_since timestamptz, -- the `state_since` of the last signal loss that staff were notified about
    created_at timestamptz not null default now(),
    key_accepted_at timestamptz, -- when the RTMP guard last let an encoder through to nginx
    check ((state = 'ended') = (ended_at is not null))
);

-- Each change of a stream's state. A state lasts until the next row of the show.
create table stream_states (
    show_id uuid not null references streams on delete cascade,
    state text not null,
    at timestamptz not null default clock_timestamp(),
    primary key (show_id, at)
);

create table origin_health (
    is_singleton boolean primary key default true check (is_singleton),
    answered_at timestamptz,
    unresponsive_since timestamptz,
    worker_pid bigint, -- of nginx's one worker
    worker_seen_at timestamptz
);
insert into origin_health default values;

-- A crash of nginx's worker cuts off every encoder. The operator needs to know whose streams were connected.
create table origin_crashes (
    noticed_at timestamptz primary key default clock_timestamp(),
    show_ids uuid[] not null
);

-- The latest statistics of the current encoder, from the origin.
create table encoder_statistics (
    show_id uuid primary key references streams on delete cascade,
    width integer not null,
    height integer not null,
    frame_rate integer not null, -- 0: the encoder does not say
    video_codec text not null, -- empty: none, or one that the origin does not know
    audio_codec text not null,
    has_rare_video_profile boolean not null default false, -- not every browser plays it
    has_rare_audio_format boolean not null default false,
    kbit_per_second integer not null,
    keyframe_seconds double precision, -- this and the next three: domain/studio/encoder_timing.hpp
    lag_seconds double precision not null default 0,
    is_slow boolean not null default false,
    last_segment_ms bigint not null default 0,
    bytes bigint not null,
    last_data_at timestamptz not null default now(), -- when `bytes` last changed
    peak_db double precision, -- of the last segments; 0 is the loudest
    audio_measured_at timestamptz, -- when an instance last claimed the measuring of the sound
    last_sound_at timestamptz -- when the sound was last more than silence
);

-- An ingest session (`ingest_sessions`) is one run of the browser's recorder, which one ffmpeg reads from its first byte. A show
-- keeps its last session. A browser sends video to any instance, but only the one beside the origin runs ffmpeg.
-- Sessions and chunks are unlogged: chunks are short-lived, and a page whose session is gone starts a new one.
create unlogged table ingest_sessions (
    show_id uuid primary key references streams on delete cascade,
    ingest_session_id uuid not null unique default gen_random_uuid(),
    browser_stream_id uuid not null, -- chosen by the page when the author presses the button
    sequence_number bigint not null, -- numbers the sessions of one browser stream from 0
    container text not null check (container in ('matroska', 'mp4')),
    is_h264 boolean not null,
    next_chunk_number bigint not null default 0,
    last_chunk_at timestamptz not null default now(),
    claimed_since timestamptz, -- when an instance claimed the session
    encoder_id bigint, -- as in `streams`, once the origin has admitted the session's ffmpeg
    outcome text check (outcome in ('lost', 'busy'))
);

-- Chunks that wait for ffmpeg. An empty chunk ends the session.
create unlogged table ingest_chunks (
    ingest_session_id uuid not null references ingest_sessions (ingest_session_id) on delete cascade,
    chunk bigint not null,
    bytes bytea not null,
    received_at timestamptz not null default now(),
    primary key (ingest_session_id, chunk)
);
alter table ingest_chunks alter bytes set storage external; -- video does not compress

-- Who has seen a stream key. A user who leaves the team must not be able to stream with a copy.
create table stream_key_viewers (
    show_id uuid not null references streams on delete cascade,
    user_id uuid not null,
    key_salt uuid not null, -- of the key that was shown last
    primary key (show_id, user_id)
);
