-- The course catalog: courses with their encrypted keys, the videos of each lesson, and the rules that open lessons.

create table courses (
    course_id bigint primary key, -- Stepik's id
    title text not null default '',
    state text not null default 'connected',
    source text not null, -- 'environment' wins: it is written again at each start
    stepik_client_id text not null,
    stepik_client_secret_box bytea not null, -- bound to (catalog.courses, stepik_client_secret_box, course_id)
    boomstream_api_key_box bytea, -- bound to (catalog.courses, boomstream_api_key_box, course_id)
    default_subscription text, -- used where a lesson's media name none
    access_until timestamptz, -- null: never ends
    sweep_seconds integer, -- null: stepik-sync's default interval
    connected_at timestamptz not null default now(),
    changed_at timestamptz not null default now(),
    stepik_keys_at timestamptz, -- when the keys were entered; they are never shown again
    boomstream_key_at timestamptz,
    map_version bigint not null default 0,
    end_told timestamptz, -- the expiry for which access_ended was published
    contact text not null default '', -- an email, '@name' at Telegram, or an https address
    steps_away_at timestamptz, -- null: the setup checklist is shown while a step is left
    free_subscription text, -- holds the visitors' buyers of free lessons
    constraint courses_id_positive check (course_id > 0),
    constraint courses_state_known check (state in ('connected', 'paused')),
    constraint courses_source_known check (source in ('environment', 'admin')),
    constraint courses_sweep_sane check (sweep_seconds between 10 and 86400)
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

-- A run that did not test an assumption must not erase what an earlier run found.
create function merged_verdicts(stored jsonb, latest jsonb) returns jsonb language sql immutable as $$
    select latest || coalesce(jsonb_object_agg(key, value), '{}') from jsonb_each_text(stored)
    where (value, latest ->> key) in (('holds', 'not_tested'), ('fails', 'not_tested'), ('fails', 'interrupted'))
$$;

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
        check (rule in ('on_pass', 'always', 'on_enrolment', 'with_previous', 'after_days', 'manual')),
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
    asked_at timestamptz not null default now(),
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
    asked_at timestamptz not null default now(),
    look_at timestamptz not null default now()
);

-- Published.
create view v_courses as
    select course_id, title, state, source, stepik_client_id, stepik_client_secret_box, boomstream_api_key_box,
        default_subscription, access_until, sweep_seconds, connected_at, changed_at
    from courses;

create view v_lesson_media as
    select course_id, lesson_id, part, boom_media, subscription_code, title from lesson_media;

create view v_subscriptions as select course_id, subscription_code, kind from subscriptions;

create view v_access_rules as select course_id, scope, scope_id, rule, days, set_at from access_rules;

create sequence map_versions; -- not a counter in the row: a number that was rolled back must not come again

-- The site caches a course's videos and rules. Every change gives the course a new map_version in the same transaction.
create function bump_map_version() returns trigger language plpgsql as $$
begin
    update catalog.courses set map_version = nextval('catalog.map_versions')
     where course_id = case when tg_op = 'DELETE' then old.course_id else new.course_id end;
    return null;
end
$$;
create trigger bump_version after insert or update or delete on lesson_media
    for each row execute function bump_map_version();
create trigger bump_version after insert or update or delete on access_rules
    for each row execute function bump_map_version();

-- For readers that must not see the keys in v_courses.
create view v_course_heads as
    select course_id, title, state, default_subscription, map_version, contact from courses;

create view v_access_ends as
    select course_id, access_until from courses where access_until is not null;

-- All readers of problems agree on which courses count (libs/faults). A paused course has no problems.
create view v_open_faults as
    select f.slice, f.kind, f.course_id, coalesce(nullif(c.title, ''), c.course_id::text, '') as course_title, f.user_id, f.since,
           coalesce(f.n, 0) as n, coalesce(f.people, 0) as people, coalesce(f.detail, '') as detail,
           coalesce(f.reasons, '[]') as reasons
    from accounts.v_faults f left join courses c using (course_id)
    where f.course_id is null or c.state = 'connected';

-- The subscriptions that a course names now, with what its students get through them.
create view used_subscriptions as
    select s.course_id, s.subscription_code, s.kind, s.set_at, m.videos, m.lessons
    from subscriptions s join courses c using (course_id)
    cross join lateral (select count(*)::int as videos, count(distinct lesson_id)::int as lessons from lesson_media
        where course_id = s.course_id and coalesce(subscription_code, c.default_subscription) = s.subscription_code) m
    where m.videos > 0 or s.subscription_code in (c.default_subscription, c.free_subscription);

-- The visitors' code is public. So it never goes into a group, nor into a subscription that students use.
create view v_free_lesson_wishes as
    select f.course_id, f.lesson_id, f.asked_at, s.subscription_code
    from free_lessons f join courses c using (course_id)
    join used_subscriptions s on s.course_id = c.course_id and s.subscription_code = c.free_subscription
    where s.kind = 'single' and s.videos = 0;

-- All problems of web-gateway (libs/faults). Boomstream has a minute to report the type of a subscription.
create view v_faults as
    select 'subscription_type' as kind, s.course_id, null::uuid as user_id, s.set_at as since, null::bigint as n,
           null::bigint as people, s.subscription_code as detail, null::jsonb as reasons
    from used_subscriptions s join courses c using (course_id)
    where s.kind is null and s.set_at < now() - interval '1 minute' and c.boomstream_api_key_box is not null
    union all
    select 'letters', null, null, min(created_at), count(*), null, max(problem), null
    from accounts.mail_queue where state = 'waiting' and problem <> '' having count(*) > 0
    union all
    select 'email_budget', null, null, min(held_at), count(*), null, null, null from accounts.mail_queue
    where state = 'waiting' and source is not null and charged_at is null and held_at is not null having count(*) > 0
    union all
    select case what when 'backup' then 'backup' else 'backup_proof' end, null, null, null, null, null, nullif(problem, ''), null
    from accounts.backups where problem <> '' or succeeded_at < now() - interval '26 hours'
    union all
    select 'backup', null, null, since, null, null, null, jsonb_build_array(reason) from accounts.wal_archive_fault();

-- A video that the author has taken out of the lesson again leaves no row.
create view v_uploads as
    select show_id, upload_id, lesson_id, upload_url, state, boom_media from uploads u
    where state <> 'done' or exists (select from lesson_media m where (m.course_id, m.boom_media) = (u.course_id, u.boom_media));
