-- Views and functions over the tables of migrations/access/0002_boomstream.sql.

create or replace view v_provider_health as
    select h.course_id, h.ok, h.problem, h.last_ok_at, b.circuit, b.per_second as rate_per_second,
      coalesce(w.fresh, 0)::int as pending_new_grants,
      coalesce(w.backfill, 0)::int as pending_backfill_grants,
      case when not h.ok then h.reasons end as reasons,
      case when not h.ok then h.failed_at end as failed_at
    from provider_health h
    cross join (
      select circuit, per_second
      from call_budgets
      where provider = 'boomstream'
    ) b
    left join lateral (
      select count(*) filter (where g.priority = 'fresh') as fresh,
        count(*) filter (where g.priority = 'backfill') as backfill
      from grants g
      where g.course_id = h.course_id and g.state in ('pending', 'requested', 'failed')
    ) w on true;

-- The courses in which somebody has a video, or is about to get one. They are checked even while they are paused.
create or replace view courses_with_grants as
    select course_id
    from provider_health h
    where exists (
        select from v_grants g
        where g.course_id = h.course_id and g.state = 'confirmed'
      )
      or exists (
        select from v_grants g
        where g.course_id = h.course_id and g.state in ('pending', 'requested', 'failed')
      );

create or replace view v_audits as
    select request_id, course_id, dry_run, state, missing, extra, wrong_expiry_count, repaired,
      started_at, finished_at, findings, detail
    from audits;

-- How many buyers at Boomstream have yet to get a course's new access expiry.
create or replace view v_pending_expiry_updates as
    select course_id, count(*)::int as waiting
    from buyers
    where extend and not is_repeat and state <> 'closing'
    group by course_id;

create or replace view v_buyer_requests as
    select request_id, user_id, course_id, state, detail, at
    from buyer_requests;

create or replace view v_external_buyers as
    select external_buyer_id, course_id, subscription_code, email, ends_at, is_ignored, found_at
    from external_buyers;

-- Students who have used up their device activations, by course.
create or replace view v_exhausted_activations as
    select b.user_id, o.course_id, b.subscription_code, b.activations_exhausted_at, b.renew,
      nullif(b.scope, '*') as boom_media
    from buyers b
    cross join lateral (
      select distinct g.course_id
      from grants g
      where g.user_id = b.user_id
        and g.subscription_code = b.subscription_code
        and b.scope = any (g.scopes)
        and g.state = 'confirmed'
    ) o
    where b.activations_exhausted_at is not null and b.state = 'live';

create or replace view v_audit_findings as
    select course_id, kind, subscription_code, buyers, detail, since
    from audit_findings
    where kind <> 'repeats_stopped' -- it only changes how this daemon repairs buyers
    union all
    select course_id, 'external_buyers', '', count(*)::int, '', min(found_at)
    from external_buyers
    where not is_ignored
    group by course_id;

-- Buyers whose code does not play until a call succeeds: new ones, and those that have expired at Boomstream
-- but not here.
create or replace view v_waiting_buyers as
    select user_id, course_id, subscription_code, scope, state
    from buyers
    where (due_at is not null or request_deadline is not null)
      and ends_at > now()
      and (state in ('pending', 'requested') or state = 'live' and end_date < now());

-- Pending writes to Boomstream.
create or replace view v_waiting_calls as
    select course_id,
      count(*) filter (where state = 'pending')::int as unlock_count,
      count(*) filter (where state = 'closing')::int as lock_count,
      count(*) filter (where state = 'live')::int as update_count
    from buyers
    where due_at is not null and request_deadline is null
    group by course_id;

-- The code that unlocks one video to a student, or with a null video a group; encrypted for (access.buyers,
-- hash_ciphertext, buyer_id).
create or replace view v_buyer_hashes as
    select user_id, subscription_code, buyer_id, hash_ciphertext, nullif(scope, '*') as boom_media
    from buyers
    where state = 'live';

-- Due calls that may turn out to be bulk work (storage/calls/bulk_calls.hpp). A pass is new if its grant was queued
-- within ten minutes of it; a rule change or a merge creates grants for old passes. `offset 0` (decision 109) keeps the
-- planner from hashing all grants instead of looking up one student's.
create or replace view undeferred_calls as
    select buyer_id, course_id, due_at,
      exists (
        select from grants g
        where g.user_id = b.user_id
          and g.subscription_code = b.subscription_code
          and b.scope = any (g.scopes)
          and g.state not in ('confirmed', 'revoked')
          and g.seen_at > g.queued_at - interval '10 minutes'
        offset 0
      ) as is_for_new_pass,
      exists (
        select from grants g
        where g.user_id = b.user_id
          and g.subscription_code = b.subscription_code
          and b.scope = any (g.scopes)
          and g.state not in ('confirmed', 'revoked')
          and g.cause = 'entitled'
        offset 0
      ) as is_for_purchase
    from buyers b
    where priority = 'fresh' and rank = 'normal' and due_at <= now();
