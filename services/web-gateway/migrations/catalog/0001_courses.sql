-- The course catalog: courses with their encrypted keys, the videos of each lesson, and the rules that open lessons.

create table courses (
    course_id bigint primary key, -- Stepik's id
    title text not null default '',
    state text not null default 'connected',
    source text not null, -- 'environment' wins: it is written again at each start
    stepik_client_id text not null,
    stepik_client_secret_ciphertext bytea not null, -- bound to (catalog.courses, stepik_client_secret_ciphertext, course_id)
    boomstream_api_key_ciphertext bytea, -- bound to (catalog.courses, boomstream_api_key_ciphertext, course_id)
    default_subscription text, -- used where a lesson's media name none
    access_until timestamptz, -- null: never ends
    sweep_interval_seconds integer, -- null: stepik-sync's default interval
    connected_at timestamptz not null default now(),
    updated_at timestamptz not null default now(),
    stepik_keys_updated_at timestamptz, -- when the keys were entered; they are never shown again
    boomstream_key_updated_at timestamptz,
    media_version bigint not null default 0,
    published_access_expiry timestamptz, -- the expiry for which access_ended was published
    contact text not null default '', -- an email, '@name' at Telegram, or an https address
    checklist_dismissed_at timestamptz, -- null: the setup checklist is shown while a step is left
    free_lessons_subscription_code text, -- holds the visitors' buyers of free lessons
    archived_at timestamptz, -- an archived course is paused, and is neither sold nor listed
    -- Who entered the keys. Null: the environment or the admin token. No reference, because it outlives the account.
    stepik_keys_owner_id uuid,
    boomstream_key_owner_id uuid,
    lesson_link_used_at timestamptz, -- when a student first came by a link in a Stepik lesson
    former_author_id uuid, -- lost the role while keys that may be theirs stayed in use
    transferred_at timestamptz,
    original_course_id bigint, -- the first course in a line of copies; null: this is no copy
    pending_copy_from bigint, -- the course whose lesson settings are copied once the lessons are synced
    constraint courses_archived_is_paused check (archived_at is null or state = 'paused'),
    constraint courses_id_positive check (course_id > 0),
    constraint courses_state_known check (state in ('connected', 'paused')),
    constraint courses_source_known check (source in ('environment', 'admin')),
    constraint courses_sweep_sane check (sweep_interval_seconds between 10 and 86400)
);

-- 'group': one code unlocks every video of the subscription at Boomstream; 'single': each code unlocks one video.
create table subscriptions (
    course_id bigint not null references courses,
    subscription_code text not null,
    kind text, -- null: neither Boomstream nor the author has stated it, and nothing is granted in it
    check_at timestamptz not null default now(), -- when the type is next read from Boomstream
    set_at timestamptz not null default now(),
    primary key (course_id, subscription_code),
    constraint subscriptions_kind_known check (kind in ('group', 'single'))
);

create table lesson_media (
    course_id bigint not null references courses,
    lesson_id bigint not null,
    part integer not null,
    boom_media text not null,
    subscription_code text,
    title text not null default '',
    set_at timestamptz not null default now(),
    previous_videos text[] not null default '{}', -- that this one has replaced, newest first
    former_lesson_ids bigint[] not null default '{}', -- students who had the video there keep it
    primary key (course_id, lesson_id, part),
    constraint lesson_media_once unique (course_id, boom_media),
    constraint lesson_media_part_positive check (part >= 1),
    constraint lesson_media_code_form check (boom_media ~ '^[A-Za-z0-9]{8}$')
);

-- The last result of the connection test (libs/probe), and an author's request for the next run.
create table probes (
    course_id bigint primary key references courses,
    due_at timestamptz, -- when an instance may start the requested run; during the run, the end of its lease
    learner_email text not null default '', -- to test Stepik's search; kept only until the run ends
    finished_at timestamptz,
    verdicts jsonb not null default '{}', -- {"S1": "holds", …}
    report text -- redacted; null after a run of coursegate-ctl, whose report stays a local file
);

create table access_rules (
    course_id bigint not null references courses,
    scope text not null,
    scope_id bigint not null, -- module or lesson; for the scope 'course' the course itself
    rule text not null,
    days integer,
    set_at timestamptz not null default now(),
    primary key (course_id, scope, scope_id),
    constraint access_rules_scope_known check (scope in ('course', 'module', 'lesson')),
    constraint access_rules_rule_known
        check (rule in ('on_pass', 'always', 'on_enrollment', 'with_previous', 'after_days', 'manual')),
    constraint access_rules_days check ((rule = 'after_days') = (days is not null) and coalesce(days, 0) >= 0)
);

-- Only those who may watch the lesson read its description, because it may link to paid materials.
create table lesson_descriptions (
    course_id bigint not null references courses,
    lesson_id bigint not null,
    description text not null, -- Markdown; may be empty
    primary key (course_id, lesson_id)
);

-- Lessons that play for visitors. Asking again sets a new time, so boomstream-grant retries what Boomstream had
-- refused.
create table free_lessons (
    course_id bigint not null references courses,
    lesson_id bigint not null,
    requested_at timestamptz not null default now(),
    primary key (course_id, lesson_id)
);

-- A stream's recording on its way into a lesson. stage sends the file, and never sees the course's key. The last
-- request for each show.
create table uploads (
    show_id uuid primary key,
    upload_id uuid not null default gen_random_uuid(),
    course_id bigint not null references courses on delete cascade,
    lesson_id bigint not null,
    title text not null, -- of the video in the lesson
    file_title text not null, -- the video is found at Boomstream by this title
    upload_url text, -- while waiting; null: Boomstream has the file already
    state text not null default 'waiting'
        check (state in ('waiting', 'done', 'not_arrived', 'not_processed', 'not_attached')),
    boom_media text,
    requested_at timestamptz not null default now(),
    next_check_at timestamptz not null default now()
);

create sequence map_versions; -- not a counter in the row: a number that was rolled back must not come again

-- Lessons of which the author has said that they need no video.
create table lessons_without_video (
    course_id bigint not null references courses,
    lesson_id bigint not null,
    primary key (course_id, lesson_id)
);

-- The latest request of the staff to play a video. boomstream-grant keeps a buyer for it until it ends.
create table video_previews (
    course_id bigint not null references courses,
    boom_media text not null,
    subscription_code text not null,
    preview_id uuid not null default gen_random_uuid(),
    requested_at timestamptz not null default now(),
    ends_at timestamptz not null,
    primary key (course_id, boom_media)
);

-- An offer to become the author of a course. It names an address, so it tells nobody who has an account.
create table transfers (
    course_id bigint primary key references courses,
    email text not null,
    author_id uuid, -- who has offered it; null: an admin
    expires_at timestamptz not null
);

-- The first lesson in the line of copies that a lesson comes from. A lesson without a row is its own origin.
create table lesson_origins (
    course_id bigint not null references courses,
    lesson_id bigint not null,
    origin_id bigint not null,
    is_by_video boolean not null default false, -- its title matched nothing, and the author attached the origin's video
    primary key (course_id, lesson_id)
);
