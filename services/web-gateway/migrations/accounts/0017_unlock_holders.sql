-- Whose unlocks count for an account (sql/accounts/120_unlocks.sql).

-- A former link keeps what its Stepik ID held until it ended, in the courses where the ID counted. Stored links did not
-- record either, so they keep only their own account's unlocks.
alter table former_stepik_links
    add column course_ids bigint[], -- null: all courses
    add column unlinked_at timestamptz not null default '-infinity';
alter table former_stepik_links alter column unlinked_at set default now();

-- Manual decisions are read from here now, so they are no longer purged. A lock or a reset names the
-- Stepik ID that the account had.
create index requests_manual_by_stepik_id on requests (stepik_user_id, course_id)
    where kind in ('grant', 'revoke', 'reset') and stepik_user_id is not null;
create index requests_to_purge on requests (requested_at) where kind not in ('grant', 'revoke', 'reset');

insert into requests (request_id, kind, course_id, lesson_id, user_id, actor, requested_at, undone_at, reason, message_to_student)
select request_id, replace(kind, 'undone_', ''), course_id, lesson_id, user_id, actor, requested_at,
    case when kind like 'undone%' then at end, reason, message_to_student
from access.requests
on conflict do nothing;

drop view if exists v_moved_lessons;
drop function if exists has_manual_decision;
