-- Why a student has a lesson (libs/courses' unlock_history.hpp). A later migration, in catalog, fills the table.
create table unlocks (
    unlock_id bigint generated always as identity primary key,
    user_id uuid not null, -- the account for which it was recorded
    course_id bigint not null,
    lesson_id bigint not null,
    basis text not null, -- the verdict's reason
    stepik_user_id bigint, -- its holder; null: the account
    request_id uuid, -- the manual grant from which it follows
    entitled_by text, -- the slice whose entitlement it needs; null: it is permanent
    unlocked_at timestamptz not null,
    is_sent boolean not null, -- Boomstream has been asked for the lesson; from then on only an erasure deletes the row
    is_slice_removed boolean not null default false -- `entitled_by` has left the build, so nothing ends the unlock
) with (fillfactor = 90);
create index unlocks_of_account on unlocks (user_id, course_id, lesson_id);
create index unlocks_of_stepik_id on unlocks (stepik_user_id, course_id) where stepik_user_id is not null;

alter table grants add column revocation_kind text
    check (revocation_kind in ('manual', 'undone', 'entitlement_ended', 'no_rule'));
update grants
set revocation_kind = case
    when revoked_by = 'rules' then 'no_rule'
    when revoked_by = entitled_by then 'entitlement_ended'
    when revoke_reason = 'The request that granted access was undone.' then 'undone'
    else 'manual'
end
where revoked_by is not null;

-- This view loses a column. Views of other slices depend on it, so they are emptied first. sql/ defines all of them again.
do $$
declare
    dependent record;
begin
    for dependent in
        select a.attrelid::regclass as name,
            string_agg(format('null::%s as %I', format_type(a.atttypid, a.atttypmod), a.attname), ', ' order by a.attnum) as columns
        from pg_attribute a
        where a.attrelid in (
            select ev_class from pg_rewrite r join pg_depend d on d.objid = r.oid and d.classid = 'pg_rewrite'::regclass
            where d.refobjid = to_regclass('access.v_lesson_decision') and ev_class <> d.refobjid)
        group by 1
    loop
        execute format('create or replace view %s as select %s where false', dependent.name, dependent.columns);
    end loop;
end $$;
drop view if exists v_lesson_decision;
