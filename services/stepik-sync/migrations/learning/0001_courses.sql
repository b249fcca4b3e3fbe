-- The structure of Stepik courses, and their sync schedule.

-- One row per connected course: the schedule of its syncs and what the next one needs to know of the last.
create table courses (
    course_id bigint primary key, -- Stepik's id
    first_seen_at timestamptz not null default now(),
    -- structure
    structure_due_at timestamptz not null default now(), -- read it again from here on
    structure_requested_at timestamptz, -- a structure_sync_due is in progress since
    structure_claimed_by uuid, -- message that is being handled
    structure_claimed_until timestamptz,
    structure_read_at timestamptz, -- start of the last complete sync
    structure_failures int not null default 0, -- in a row
    structure_fingerprint text not null default '', -- differs when the course object says it was edited
    announce_structure boolean not null default true, -- publish the next sync even if nothing changed
    unreadable_lessons int not null default 0, -- lessons whose steps Stepik did not show
    -- the source of progress (domain/progress_source_choice.hpp)
    progress_source text not null default 'grade_book' check (progress_source in ('grade_book', 'student_tokens')),
    grade_book_refused_since timestamptz, -- the first rejection since a page of the gradebook was last read
    needed_plan text not null default '', -- the Stepik plan that includes the gradebook, if Stepik names one
    token_failures int not null default 0, -- consecutive failed syncs with students' tokens
    token_error text not null default '', -- of the last such sync
    -- sweeps
    sweep_due_at timestamptz not null default now(), -- a sweep is wanted ahead of its interval; 'infinity': none is
    learners_count int, -- as the course object says
    page_rows int not null default 20, -- rows of a full page of grades, as seen
    last_page int, -- pages of the last successful sweep
    last_sweep_good boolean not null default false, -- the last ended sweep was a good one
    first_sweep_done_at timestamptz, -- what is found until then is backfill
    good_sweep_started_at timestamptz, -- steps first seen after this are recent
    good_sweep_ended_at timestamptz,
    skipped_rows int not null default 0, -- rows of the last successful sweep that could not be read
    skipped_pages int not null default 0, -- of the last complete sweep; Stepik kept failing on them
    students int not null default 0, -- rows of the last successful sweep
    ungraded_step_ids bigint[] not null default '{}', -- gradable steps that no row of it had
    deleted_step_ids bigint[] not null default '{}', -- since the last sweep began: students who lacked one are re-evaluated
    learners_group bigint, -- where students are found by email; null: not shown to us
    unconfirmed_absences int not null default 0, -- students missing from the gradebook whose departure is implausible
    rating double precision not null default 0, -- the reviews' average, 1 to 5; 0: none
    reviews int not null default 0,
    discovery text not null default 'pages', -- domain/discovery.hpp
    hint_miss_score int not null default 0,
    hints_suspended_until timestamptz not null default '-infinity'
);

create table stepik_modules (
    course_id bigint not null,
    module_id bigint not null, -- Stepik's section
    position int not null,
    title text not null,
    removed_at timestamptz, -- not seen since; kept, because lessons and grants name it
    primary key (course_id, module_id)
);

create table stepik_lessons (
    course_id bigint not null,
    lesson_id bigint not null,
    module_id bigint not null,
    position int not null, -- within the module
    title text not null,
    steps_amount int not null,
    gradable_steps int not null, -- 0: nobody can be seen passing it
    first_seen_at timestamptz not null,
    removed_at timestamptz,
    steps_read_at timestamptz, -- start of the last sync that showed its steps; null: none since this column
    primary key (course_id, lesson_id)
);

create table stepik_steps (
    course_id bigint not null,
    step_id bigint not null,
    lesson_id bigint not null,
    position int not null,
    block text not null, -- Stepik's block name: text, video, choice, …
    gradable boolean not null,
    -- '-infinity' for what the course's first sync found: only later additions can be newer than a grades row.
    first_seen_at timestamptz not null,
    removed_at timestamptz,
    is_enabled boolean not null default true, -- false: students cannot see it, so it is not required
    primary key (course_id, step_id)
);
create index stepik_steps_young on stepik_steps (course_id, first_seen_at) where gradable and removed_at is null;
create index stepik_steps_lesson on stepik_steps (course_id, lesson_id);

-- Course covers, which pages serve from our own origin.
create table covers (
    course_id bigint primary key,
    url text not null, -- at Stepik
    cover_id uuid not null, -- our ID, which changes with the image
    cover bytea not null -- JPEG, at most 40 KB
);

-- Authors take exam questions from the course's steps, and only this daemon may call Stepik. The last questions_requested
-- of each course that was answered.
create table step_readings (
    course_id bigint primary key,
    request_id uuid not null,
    outcome text not null check (outcome in ('read', 'refused', 'failed')),
    read_at timestamptz not null default now()
);

create table step_sources (
    course_id bigint not null references step_readings on delete cascade,
    step_id bigint not null,
    block text not null, -- JSON as Stepik sent it, with the right answers; empty: Stepik did not give the step
    primary key (course_id, step_id)
);

create index stepik_steps_disabled on stepik_steps (course_id, lesson_id) where not is_enabled;
