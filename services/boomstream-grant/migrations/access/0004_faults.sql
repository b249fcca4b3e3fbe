-- Problems at Boomstream that only a person can fix (libs/faults).

-- The rows of `refused` name their student, so that readers count each student once.
create view v_faults as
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
    from v_findings
    union all
    select case purpose when 'students' then 'locks' else 'free_lessons' end, course_id, null, null, count(*), null,
           max(nullif(detail, '')), null
    from locks where is_wanted and problem is not null group by course_id, purpose;
