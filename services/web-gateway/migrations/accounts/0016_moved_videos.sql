-- The videos that the lesson had for the former account. With them, boomstream-grant can follow a video that has gone to
-- another lesson before it first sees the row.
alter table moved_lessons
    add column videos text[] not null default '{}',
    add column moved_at timestamptz not null default now();
