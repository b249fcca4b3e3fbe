-- Problems at Boomstream that only a person can fix (libs/faults).

-- The failing calls that are reported as problems: at once, those that hit the buyer limit of the author's Boomstream
-- plan, because no retry can help; after two minutes, those that leave an old code working. Calls for which a student
-- waits are reported by catalog.waiting_students instead.
create or replace view unconfirmed_calls as
    select kind, course_id, user_id, since, reason, subscription_code, scope
    from (
      select case
        when state <> 'closing' and reason ~* 'buyer limit|quota|tariff' then 'plan_limit'
        when state = 'closing' or state = 'live' and ends_at < end_date or state <> 'live' and exists (
          select from buyers replaced
          where (replaced.user_id, replaced.subscription_code, replaced.scope) = (b.user_id, b.subscription_code, b.scope)
            and replaced.state = 'live'
        ) then 'revocations_failing'
      end as kind,
        course_id, user_id,
        coalesce(failing_since, requested_at, created_at) as since,
        reason, subscription_code, scope
      from buyers b
      where (failures + unsent_count > 0 or request_deadline < now())
        and state <> 'gone'
        and (state <> 'live' or extend and not is_repeat)
        and (state <> 'pending' or ends_at > now()) -- else access has ended, and no call will be made
    ) unsuccessful
    where kind = 'plan_limit' or kind is not null and since < now() - interval '2 minutes';

-- A call is made with one course's key, but it delays every course that shares its buyer.
create or replace view delayed_calls as
    select c.kind, delayed.course_id, c.user_id, c.since, c.reason
    from unconfirmed_calls c
    cross join lateral (
      select c.course_id
      union all
      select s.course_id
      from seen_subscriptions s
      where s.subscription_code = c.subscription_code
        and s.course_id <> c.course_id
        and exists (
          select from grants g
          where (g.user_id, g.course_id, g.subscription_code) = (c.user_id, s.course_id, s.subscription_code)
            and c.scope = any (g.scopes)
            and g.state <> 'revoked'
        )
    ) delayed;

create or replace view v_delayed_students as
    select kind, course_id, user_id
    from delayed_calls;

-- The rows of `refused` name their student, so that readers count each student once.
create or replace view v_problems as
    select 'boomstream' as kind, course_id, null::uuid as user_id, null::timestamptz as since,
      -- A confirmed grant may wait for a new code, too.
      greatest(pending_new_grants + pending_backfill_grants,
        (
          select count(*)::int
          from v_waiting_buyers w
          where w.course_id = h.course_id
        )) as n,
      null::bigint as people,
      case when reasons is null then problem end as detail,
      reasons
    from v_provider_health h
    where not ok
    union all
    select kind, course_id, null, min(since), count(*), count(distinct user_id),
      mode() within group (order by reason),
      null
    from delayed_calls
    where course_id not in (
      select course_id
      from provider_health
      where not ok
    )
    group by kind, course_id
    union all
    select 'refused', course_id, user_id, min(updated_at), count(*), count(distinct user_id),
      coalesce(provider_reason, ''), null
    from v_grants
    where state = 'failed' and next_attempt_at is null
    group by course_id, user_id, coalesce(provider_reason, '')
    union all
    select 'devices', course_id, user_id, min(activations_exhausted_at), null, 1, null, null
    from v_exhausted_activations
    group by course_id, user_id
    having not bool_and(renew) -- otherwise staff have already acted
    union all
    select kind, course_id, null, since, buyers,
      case when kind = 'buyers_missing' then buyers end,
      null,
      case when subscription_code <> '' then
        jsonb_build_array(jsonb_build_object(
          'text', 'The code of the subscription is {code}.',
          'values', jsonb_build_object('code', subscription_code, 'response', coalesce(detail, ''))))
      end
    from v_audit_findings
    union all
    select 'audit_failing', course_id, null,
      max(finished_at) filter (where state = 'done'),
      null, null,
      (array_agg(detail order by finished_at desc))[1],
      null
    from audits
    where finished_at is not null
    group by course_id
    having max(finished_at) filter (where state = 'failed') = max(finished_at)
      and max(finished_at) > now() - interval '3 hours' -- else the course is no longer audited
      and coalesce(max(finished_at) filter (where state = 'done'),
        min(requested_at) - interval '1 day') < now() - interval '2 days'
    union all
    select 'free_lessons', course_id, null, null, count(*), null, max(nullif(detail, '')), null
    from v_free_video_problems
    group by course_id;
