-- Why: what only a person can mend at Boomstream is told everywhere the same, and in the reader's language (libs/faults).
-- Code before this migration still works: it adds columns and a view. Its English sentence stands in for a missing phrase.

alter table provider_health add column reasons jsonb; -- `problem` as phrases (texts/phrase.hpp)

create or replace view v_provider_health as
    select h.course_id, h.ok, h.problem, h.last_ok_at, b.circuit, b.per_second as rate_per_second,
           coalesce(w.fresh, 0)::int as waiting_fresh, coalesce(w.backfill, 0)::int as waiting_backfill,
           case when not h.ok then h.reasons end as reasons
    from provider_health h
    cross join (select circuit, per_second from call_budgets where provider = 'boomstream') b
    left join lateral (
        select count(*) filter (where g.lane = 'fresh') as fresh, count(*) filter (where g.lane = 'backfill') as backfill
        from grants g
        where g.course_id = h.course_id and g.state in ('wanted', 'asked', 'failed')) w on true;

create view v_faults as
    select 'boomstream' as kind, course_id, null::uuid as user_id, null::timestamptz as since, waiting_fresh + waiting_backfill as n,
           null::bigint as people, case when reasons is null then problem end as detail, reasons
    from v_provider_health where not ok
    union all
    select 'refused', course_id, null, min(changed_at), count(*), count(distinct user_id), coalesce(provider_reason, ''), null
    from v_grants where state = 'failed' and next_try_at is null group by course_id, coalesce(provider_reason, '')
    union all
    select 'devices', course_id, user_id, min(used_up_at), null, 1, null, null
    from v_used_up group by course_id, user_id having not bool_and(renew) -- else somebody has helped already
    union all
    select kind, course_id, null, since, buyers, case when kind in ('buyers_missing', 'codes_shared') then buyers end,
           concat_ws(': ', nullif(subscription_code, ''), nullif(detail, '')), null
    from v_findings;
