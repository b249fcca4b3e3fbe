-- Why: each slice declares its faults once, and the site, the bot and coursegate-ctl read all of them in one view (libs/faults).
-- Code before this migration still works: it only adds views.

-- `coursegate-ctl migrate` replaces this view by the sum of the slices' own.
create view v_faults as
    select null::text as slice, null::text as kind, null::bigint as course_id, null::uuid as user_id, null::timestamptz as since,
           null::bigint as n, null::bigint as people, null::text as detail, null::jsonb as reasons
    where false;

create view v_own_faults as
    select 'letters' as kind, null as course_id, null as user_id, min(created_at) as since, count(*) as n, null as people,
           max(problem) as detail, null as reasons
    from mail_queue where state = 'waiting' and problem <> '' having count(*) > 0
    union all
    select case what when 'backup' then 'backup' else 'backup_proof' end, null, null, null, null, null, nullif(problem, ''), null
    from backups where problem <> '' or succeeded_at < now() - interval '26 hours';
