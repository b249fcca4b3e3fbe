-- Views and functions over the tables of migrations/access/0001_grants.sql.

-- `videos` play through this grant. With `has_group_code`, so does every video of its subscription.
create or replace view v_grants as
    select grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state, cause,
      priority, attempts, provider_reason, next_attempt_at, earliest_passed_at, latest_passed_at,
      seen_at, queued_at, requested_at, request_deadline, confirmed_at, revoked_at, revoked_by,
      revoke_reason, end_date, buyer_id::text as buyer_ref, updated_at, entitled_by,
      coalesce(revocation_kind in ('entitlement_ended', 'no_rule'), false) as has_lapsed,
      case when playable_scopes = '{*}' then videos else playable_scopes end as videos,
      playable_scopes = '{*}' as has_group_code,
      greatest(queued_at, adopted_at) as held_since, revocation_kind
    from grants
    where entitled_by is distinct from 'canary';

create or replace view v_lesson_decision as
    select d.user_id, d.course_id, d.lesson_id, d.open, d.reason, d.detail, d.decided_at,
      case when d.reason = 'locked_manually' then r.actor end as closed_by,
      case when d.reason = 'locked_manually' then r.reason end as close_reason,
      case when d.reason = 'granted_manually' then r.actor end as granted_by,
      case when d.reason = 'granted_manually' then r.reason end as grant_reason,
      -- Whether staff's latest request is a grant. `reason` hides that if a rule or a purchase also unlocks the lesson.
      (
        select q.kind = 'grant'
        from requests q
        where (q.user_id, q.course_id, q.lesson_id) = (d.user_id, d.course_id, d.lesson_id)
          and q.kind in ('grant', 'revoke', 'reset')
          and q.state <> 'refused'
        order by q.requested_at desc, q.request_id desc
        limit 1
      ) is true as has_manual_grant
    from lesson_decisions d
    left join lateral (
      select actor, reason
      from requests
      where d.reason in ('locked_manually', 'granted_manually')
        and user_id = d.user_id
        and course_id = d.course_id
        and lesson_id = d.lesson_id
        and kind = case d.reason when 'locked_manually' then 'revoke' else 'grant' end
      order by requested_at desc, request_id desc
      limit 1
    ) r on true;

-- The unlocks as they were stored. accounts.v_unlocks says which accounts hold each of them now.
create or replace view v_recorded_unlocks as
    select unlock_id, user_id, course_id, lesson_id, basis, stepik_user_id, request_id,
      case when not is_slice_removed then entitled_by end as entitled_by, unlocked_at, is_sent
    from unlocks;

create or replace view v_requests as
    select request_id, kind, user_id, course_id, lesson_id, state, detail, at, requested_at,
      message_to_student
    from requests;

-- Keeps grants when the slice that entitled them is removed from the build, since nobody revoked them. A
-- module that is only disabled held no entitlements, so its grants are revoked as usual.
create or replace function keep_grants_of_removed_slices(known text[]) returns void language sql as
    $$ update access.unlocks set is_slice_removed = false where is_slice_removed and entitled_by = any (known);
    update access.unlocks k set is_slice_removed = true
    from access.v_grants g
    where (g.user_id, g.course_id, g.lesson_id, g.entitled_by) = (k.user_id, k.course_id, k.lesson_id, k.entitled_by)
      and g.entitled_by <> all (known) and g.revoked_by is null $$;

-- An entitlement with the source 'canary' only tests that videos unlock. Its grants have that value as
-- entitled_by, and stay out of v_grants, and so out of authors' lists.
create or replace view v_trials as
    select user_id, course_id, lesson_id, state, closing, provider_reason
    from grants
    where entitled_by = 'canary';

-- The students whom this transaction is planning (storage/planning/student_batch.cpp).
create or replace view named_students as
    select unnest(nullif(current_setting('coursegate.named', true), '')::uuid[]) as user_id;

-- The scopes of lessons that stay unlocked because the student has had them. A paused course adds only these buyers.
create or replace view kept_scopes as
    select user_id, subscription_code, unnest(scopes) as scope
    from grants
    join lesson_decisions d using (user_id, course_id, lesson_id)
    where d.reason = 'stays_open';
