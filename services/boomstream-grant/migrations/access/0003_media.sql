-- Videos and their locks. One code of a group subscription opens all its videos, so each video gets a subscription of
-- its own, a lock. A free lesson gets one more, whose buyer is any visitor.

-- Durations and posters. Boomstream is asked soon after a video is attached, and rarely again.
create table media (
    course_id bigint not null, -- whose key reads it
    boom_media text not null,
    seconds int, -- null: not known
    poster_url text not null default '', -- at Boomstream; it may hold the video's code, so nobody else reads it
    poster_id uuid, -- its name here, another one for another picture; null: there is none
    poster bytea, -- JPEG, at most 40 KB
    ask_at timestamptz not null default now(), -- for what may have changed
    primary key (course_id, boom_media)
);
create index media_due on media (ask_at);
create unique index media_by_poster on media (poster_id);

-- Raised by whatever changes in what pages show of a course's videos.
create table media_versions (
    course_id bigint primary key,
    version bigint not null default 1
);

create table locks (
    lock_id uuid primary key default gen_random_uuid(),
    course_id bigint not null,
    boom_media text not null,
    purpose text not null check (purpose in ('students', 'visitors')),
    -- From the catalog, as of the last look.
    is_wanted boolean not null default true,
    asked_at timestamptz not null,
    lesson_id bigint not null,
    part int not null,
    position int not null, -- in the course
    title text not null,
    former_code text, -- the subscription that the author gave the video
    -- At Boomstream.
    subscription_code text, -- null: not made yet, or the answer was lost
    ready_at timestamptz, -- read back: it holds the video
    left_former boolean not null default false, -- Boomstream took the video out of the author's subscription
    has_moved_buyer boolean not null default false, -- read back: an older student has their code here, too
    -- The work.
    due_at timestamptz default now(), -- also the end of a claim; null: nothing to do
    claims int not null default 0,
    failures int not null default 0, -- refusals in a row
    problem text check (problem in ('refused', 'not_listed', 'video_missing', 'buyer_missing', 'one_subscription',
        'devices_limited', 'move_failed')),
    detail text not null default '', -- Boomstream's words
    unique (course_id, boom_media, purpose)
);

-- The buyer "visitors" of one day (UTC). Its code is no secret: the free lesson's page gives it to everybody.
create table visitor_buyers (
    lock_id uuid not null references locks on delete cascade,
    day date not null,
    hash text not null,
    is_live boolean not null default false, -- false: written before the call, whose outcome the list tells
    primary key (lock_id, day)
);

create view v_media as
    select m.course_id, m.boom_media, m.seconds, m.poster_id, l.subscription_code as lock_code, l.left_former
    from media m left join locks l on l.course_id = m.course_id and l.boom_media = m.boom_media and l.purpose = 'students'
        and l.is_wanted and l.ready_at is not null;

create view v_media_versions as select course_id, version from media_versions;

create view v_posters as select poster_id, course_id, boom_media, poster from media where poster_id is not null;

-- The buyers that older students are about to get in a lock, while the author's subscription still serves them.
create view moving_buyers as
    select b.buyer_id, b.course_id,
           exists (select from locks o where o.course_id = b.course_id and o.problem = 'move_failed' and o.is_wanted) as is_stopped,
           not exists (select from locks o where o.course_id = b.course_id and o.has_moved_buyer) as is_untried
    from grants g join buyers b using (user_id, course_id, subscription_code) join locks l using (course_id, subscription_code)
    where g.moves and g.state in ('wanted', 'asked', 'failed') and b.state in ('wanted', 'asked') and b.lane = 'backfill'
        and not l.left_former;

create view v_locks as
    select course_id, boom_media, purpose, lesson_id, position, ready_at is not null as is_ready, problem, detail
    from locks where is_wanted;

-- Students whose code still opens a whole subscription whose videos have locks.
create view v_former_buyers as
    select f.course_id, count(distinct b.user_id)::int as students
    from (select distinct course_id, former_code from locks
          where purpose = 'students' and is_wanted and ready_at is not null and not left_former) f
    join buyers b on b.subscription_code = f.former_code and b.course_id = f.course_id and b.state in ('live', 'closing')
    group by f.course_id;

create view v_free_videos as
    select distinct on (l.lock_id) l.course_id, l.lesson_id, l.part, l.boom_media, b.hash
    from locks l join visitor_buyers b using (lock_id)
    where l.is_wanted and b.is_live and b.day >= (now() at time zone 'UTC')::date - 1 order by l.lock_id, b.day desc;

-- Lessons that play for strangers now, in all their parts.
create view v_free_lessons as
    select course_id, lesson_id from locks l where purpose = 'visitors' and is_wanted group by course_id, lesson_id
    having bool_and(exists (select from visitor_buyers b where b.lock_id = l.lock_id and b.is_live
        and b.day >= (now() at time zone 'UTC')::date - 1));
