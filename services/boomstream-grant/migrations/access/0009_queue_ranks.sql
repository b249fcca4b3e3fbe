-- Both queues are ordered by a rank, and then by a true time. PostgreSQL sorts an enum in the order of its values.
-- domain/grant_enums.hpp says what each one means.
create type student_rank as enum ('new_pass', 'single_change', 'cohort', 'backfill');
create type call_rank as enum ('awaited', 'normal', 'first_lesson', 'bulk');

alter table reconcile_queue add column rank student_rank not null default 'backfill';
update reconcile_queue
set rank = case when since > now() then 'cohort' else 'single_change' end::student_rank,
    since = least(since, now())
where priority = 'fresh';
alter table reconcile_queue drop column priority, alter column rank drop default;
alter table reconcile_queue add column priority text not null
    generated always as (case when rank = 'backfill' then 'backfill' else 'fresh' end) stored;
create index reconcile_queue_in_order on reconcile_queue (priority, rank, since);

alter table buyers
    add column rank call_rank not null default 'normal', -- of its next call
    add column position int not null default 0; -- orders calls that are due at the same moment
update buyers set rank = 'bulk' where is_deferred;
update buyers set rank = 'awaited', due_at = now() where due_at = 'epoch';

-- Views of other slices depend on the first one, so it is emptied instead of dropped. sql/ defines both again.
create or replace view late_calls (kind, course_id, user_id, since, reason, subscription_code, scope) as
    select null::text, null::bigint, null::uuid, null::timestamptz, null::text, null::text, null::text
    where false;
drop view if exists undeferred_calls;

alter table buyers drop column is_deferred;
create index buyers_due on buyers (course_id, priority, rank, due_at, position) where due_at is not null;
