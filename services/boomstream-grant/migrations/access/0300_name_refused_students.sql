-- Why: a student whose videos were refused for two reasons was counted twice. Now the rows of `refused` name their
-- student, and readers count each student once (libs/faults).
-- Code before this migration still works: its pages list a refusal once for each student, until the daemons restart.

create or replace view v_faults as
    select 'boomstream' as kind, course_id, null::uuid as user_id, null::timestamptz as since, waiting_fresh + waiting_backfill as n,
           null::bigint as people, case when reasons is null then problem end as detail, reasons
    from v_provider_health where not ok
    union all
    select 'refused', course_id, user_id, min(changed_at), count(*), count(distinct user_id), coalesce(provider_reason, ''), null
    from v_grants where state = 'failed' and next_try_at is null group by course_id, user_id, coalesce(provider_reason, '')
    union all
    select 'devices', course_id, user_id, min(used_up_at), null, 1, null, null
    from v_used_up group by course_id, user_id having not bool_and(renew) -- else somebody has helped already
    union all
    select kind, course_id, null, since, buyers, case when kind in ('buyers_missing', 'codes_shared') then buyers end,
           concat_ws(': ', nullif(subscription_code, ''), nullif(detail, '')), null
    from v_findings;
