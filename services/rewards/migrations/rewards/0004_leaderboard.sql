-- Students' points and monthly ranks, shown without names.

-- The courses whose leaderboard is enabled.
create table ranked_courses (
    course_id bigint primary key,
    since timestamptz not null default now()
);

-- A cache of count_points() for each of leaderboard_participants().
-- It may be emptied at any time: the daemon fills it again within seconds.
create table leaderboard_entries (
    course_id bigint not null references ranked_courses on delete cascade,
    stepik_user_id bigint not null,
    user_id uuid, -- null: only Stepik knows the student
    points integer not null,
    month_points integer not null, -- those of the month of counted_at
    reached_at timestamptz, -- of the newest points; null: no points have a time
    exams integer not null, -- passed; a row with another number than the attempts say is stale
    counted_at timestamptz not null default now(),
    primary key (course_id, stepik_user_id)
);
create index leaderboard_entries_by_user on leaderboard_entries (user_id) where user_id is not null;

-- Students who have opted out of a course's leaderboard.
create table leaderboard_opt_outs (
    course_id bigint not null,
    user_id uuid not null,
    primary key (user_id, course_id)
);
