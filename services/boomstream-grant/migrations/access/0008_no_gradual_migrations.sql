-- Codes are no longer migrated in batches. What was under way goes on as an ordinary change of subscription, or as an
-- ordinary rotation.

insert into reconcile_queue (user_id, priority)
select distinct user_id, 'backfill'
from buyers
where (needs_migration_from_group or migration_due_at is not null) and state <> 'gone'
on conflict do nothing;

-- No student has code version 0, so a code that several projects know is replaced, and never used again.
update buyers set boom_code_version = 0 where migration_due_at is not null;

-- These stayed for 30 days beside their confirmed successors.
update buyers
set due_at = now()
where state = 'closing' and due_at > now() and (is_selected_for_migration or migration_due_at is not null);

-- Views of other slices depend on these two, so they are emptied instead of dropped. sql/ defines them again.
create or replace view v_problems (kind, course_id, user_id, since, n, people, detail, reasons) as
    select null::text, null::bigint, null::uuid, null::timestamptz, null::bigint, null::bigint, null::text, null::jsonb
    where false;
create or replace view v_audit_findings (course_id, kind, subscription_code, buyers, detail, since) as
    select null::bigint, null::text, null::text, null::int, null::text, null::timestamptz
    where false;

drop view if exists v_group_migrations, moving_buyers;
drop table code_migrations, group_migrations;
alter table grants drop column is_migration;
alter table buyers
    drop column verify_after,
    drop column migration_due_at,
    drop column replaced_buyer_id,
    drop column needs_migration_from_group,
    drop column is_selected_for_migration;
