-- The author's calendar: no rule unlocks a lesson before its own date or, without one, before its module's.
create table unlock_dates (
    course_id bigint not null references courses,
    scope text not null,
    scope_id bigint not null,
    not_before timestamptz not null,
    time_zone text not null, -- in which it was entered; a copy keeps the time of day there
    primary key (course_id, scope, scope_id),
    constraint unlock_dates_scope_known check (scope in ('module', 'lesson'))
);

-- By how many calendar days the dates of pending_copy_from move.
alter table courses add column pending_copy_shift_days integer not null default 0;
