#include "storage/calls/call_settlement.hpp"

#include "coursegate/db/exec_by_key.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "storage/planning/grant_events.hpp"
#include "storage/requests/buyer_requests.hpp"
#include "storage/students/dirty_students.hpp"

namespace coursegate::boomstream_grant {

using db::get;

namespace {

// `(state = …) is true` hides a condition from the partial indexes. They look empty to the planner, which
// would scan them whole for each buyer, but in a burst they hold thousands of rows.

// The id list is wrapped in a SELECT for the reason given at claim_dirty in student_batch_loader.cpp.
constexpr db::statement lock_students_of_calls{"access.lock_students_of_calls", R"(
    select s.user_id,
      exists (
        select from requests r
        where r.user_id = s.user_id and r.state = 'pending'
      )
      -- The code was rotated while the old one was in flight, or the last lesson has left the subscription.
      or exists (
        select from buyers b
        join accounts.v_users u using (user_id)
        where b.buyer_id = any (array(select unnest($2::uuid[])))
          and b.user_id = s.user_id
          and (b.state = 'requested') is true
          and (
            b.boom_code_version <> u.boom_code_version
            or not exists (
              select from grants g
              where g.user_id = b.user_id
                and g.subscription_code = b.subscription_code
                and b.scope = any (g.scopes)
                and g.state <> 'revoked'
            )
          )
      )
      -- A lesson may have been unlocked again meanwhile, or its entitlement may have ended.
      or exists (
        select from grants g
        where g.user_id = s.user_id and (g.closing or g.entitled_by is not null and g.state = 'requested')
      )
      -- A lesson that has moved to another subscription leaves the former one once it is open there.
      or exists (
        select from grants g
        join grants o
          on o.user_id = g.user_id
          and o.course_id = g.course_id
          and o.lesson_id = g.lesson_id
          and o.grant_id <> g.grant_id
        where g.user_id = s.user_id
          and g.state <> 'revoked'
          and g.playable_scopes <> g.scopes
          and o.state in ('requested', 'confirmed')
      )
      -- The lesson from which a video has moved keeps its previous version until the new lesson plays.
      or exists (
        select from catalog.v_video_moves m
        join grants g on (g.course_id, g.lesson_id) = (m.course_id, m.from_lesson_id)
        where g.user_id = s.user_id and g.scopes <> '{}'
      ) as needs_recheck
    from students s
    where s.user_id = any (array(select unnest($1::uuid[])))
    order by s.user_id
    for update of s)"};

// A rotation: closes the buyer with the old code as soon as the buyer with the new code is live.
constexpr db::statement retire_replaced{"access.retire_replaced", R"(
    update buyers o
    set state = 'closing',
        priority = 'fresh',
        rank = 'normal',
        due_at = now(),
        extend = false,
        failures = 0,
        unsent_count = 0,
        settled_at = now()
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
    join buyers b on b.buyer_id = t.buyer_id
    where b.call_number = t.call_number
      and (b.state = 'requested') is true
      and o.user_id = b.user_id
      and o.subscription_code = b.subscription_code
      and o.scope = b.scope
      and o.state = 'live')"};

constexpr db::statement confirm_buyers{"access.confirm_buyers", R"(
    update buyers b
    set state = 'live',
        end_date = coalesce(t.ends_at, b.ends_at),
        request_deadline = null,
        due_at = case when b.extend then now() end,
        failures = 0,
        unsent_count = 0,
        reason = null,
        is_uncertain = false,
        settled_at = now(),
        activations_left = nullif(t.devices, -1),
        max_activations = nullif(t.devices, -1)
    from unnest($1::uuid[], $2::bigint[], $3::timestamptz[], $4::bigint[])
      as t (buyer_id, call_number, ends_at, devices)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.state = 'requested') is true)"};

constexpr db::statement confirm_complete{"access.confirm_complete", R"(
    update grants g
    set state = 'confirmed',
        confirmed_at = clock_timestamp(),
        buyer_id = b.buyer_id,
        end_date = b.end_date,
        playable_scopes = g.scopes,
        attempts = g.attempts + case when g.state = 'requested' then 1 else 0 end,
        next_attempt_at = null,
        provider_reason = null,
        request_deadline = null,
        updated_at = now()
    from unnest($1::uuid[]) as t (buyer_id)
    join buyers b using (buyer_id)
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      and (b.state = 'live' and g.state in ('pending', 'requested', 'failed')) is true
      and (
        cardinality(g.scopes) = 1
        or g.scopes <@ array(
          select o.scope
          from buyers o
          where o.user_id = g.user_id and o.subscription_code = g.subscription_code and o.state = 'live'
        )
      )
    returning g.*)"};

// A grant that still lacks buyers, and has no call in flight, takes the state of the buyer that waits longest.
constexpr db::statement release_incomplete{"access.release_incomplete", R"(
    update grants x
    set state = case when w.failures > 0 then 'failed' else 'pending' end,
        provider_reason = w.reason,
        next_attempt_at = case when w.failures > 0 then w.due_at end,
        request_deadline = null,
        updated_at = now(),
        failed_at = case when w.failures > 0 then w.settled_at else x.failed_at end
    from unnest($1::uuid[]) as t (buyer_id)
    join buyers b using (buyer_id)
    join grants g
      on g.user_id = b.user_id and g.subscription_code = b.subscription_code and b.scope = any (g.scopes)
    left join lateral (
      select o.state, o.failures, o.reason, o.due_at, o.settled_at
      from buyers o
      where o.user_id = g.user_id
        and o.subscription_code = g.subscription_code
        and o.scope = any (g.scopes)
        and o.state in ('pending', 'requested')
      order by o.state = 'requested' desc, o.due_at desc nulls first
      limit 1
    ) w on true
    where x.grant_id = g.grant_id
      and (g.state = 'requested') is true
      and w.state is distinct from 'requested')"};

// Grants confirmed earlier (a rotation, a repair, an added video) get the new buyer.
constexpr db::statement reassign_grants{"access.reassign_grants", R"(
    update grants g
    set buyer_id = b.buyer_id,
        end_date = b.end_date,
        updated_at = now(),
        playable_scopes = array(
          select o.scope
          from buyers o
          where o.user_id = g.user_id
            and o.subscription_code = g.subscription_code
            and o.scope = any (g.scopes)
            and o.state = 'live'
            and not g.closing
          order by array_position(g.scopes, o.scope)
        )
    from unnest($1::uuid[]) as t (buyer_id)
    join buyers b using (buyer_id)
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      and (b.state = 'live' and g.state = 'confirmed') is true
      and g.buyer_id is distinct from b.buyer_id)"};

// If the end has moved again since the call went out, or the buyer was closed meanwhile, another call follows.
constexpr db::statement end_extensions{"access.end_extensions", R"(
    update buyers b
    set end_date = coalesce(t.ends_at, t.sent_end),
        extend = b.ends_at <> t.sent_end,
        request_deadline = null,
        due_at = case when b.state = 'closing' then b.due_at when b.ends_at <> t.sent_end then now() end,
        failures = 0,
        unsent_count = 0,
        reason = null,
        settled_at = now()
    from unnest($1::uuid[], $2::bigint[], $3::timestamptz[], $4::timestamptz[])
      as t (buyer_id, call_number, sent_end, ends_at)
    where b.buyer_id = t.buyer_id
      and b.call_number = t.call_number
      and b.state in ('live', 'closing')
      and b.request_deadline is not null)"};

// If new devices were requested while another call was in flight, the next call adds them.
constexpr db::statement record_devices{"access.record_devices", R"(
    update buyers b
    set renew = b.renew and t.devices < 0,
        activations_left = case when t.devices > 0 then t.devices else b.activations_left end,
        max_activations = greatest(b.max_activations, nullif(t.devices, -1)),
        activations_exhausted_at = case when t.devices > 0 then null else b.activations_exhausted_at end,
        due_at = case when b.renew and t.devices < 0 then now() else b.due_at end,
        extend = b.extend or (b.renew and t.devices < 0)
    from unnest($1::uuid[], $2::bigint[], $3::bigint[]) as t (buyer_id, call_number, devices)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.state = 'live' and b.renew)"};

constexpr db::statement mark_buyers_missing{"access.mark_buyers_missing", R"(
    update buyers b
    set state = 'gone',
        extend = false,
        request_deadline = null,
        due_at = null,
        reason = t.reason,
        settled_at = now()
    from unnest($1::uuid[], $2::bigint[], $3::text[]) as t (buyer_id, call_number, reason)
    where b.buyer_id = t.buyer_id
      and b.call_number = t.call_number
      and b.state = 'live'
      and b.request_deadline is not null
    returning b.user_id)"};

constexpr db::statement mark_buyers_deleted{"access.mark_buyers_deleted", R"(
    with b as (
      update buyers x
      set state = 'gone',
          extend = false,
          request_deadline = null,
          due_at = null,
          reason = null,
          is_uncertain = false,
          settled_at = now()
      from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
      where x.buyer_id = t.buyer_id
        and x.call_number = t.call_number
        and x.state = 'closing'
        and x.request_deadline is not null
      returning x.buyer_id, x.user_id, x.subscription_code, x.scope
    )
    update grants g
    set state = 'revoked',
        closing = false,
        revoked_at = clock_timestamp(),
        buyer_id = null,
        updated_at = now()
    from b
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      and g.closing
      -- Another video or a rotation has another buyer, and the student may be about to lose that one too.
      and not exists (
        select from buyers o
        where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code
          and o.scope = any (g.scopes)
          and o.state in ('live', 'requested', 'closing')
          and o.buyer_id not in (select buyer_id from b)
      )
    returning g.*,
      (
        select message_to_student
        from requests r
        where r.user_id = g.user_id
          and r.course_id = g.course_id
          and r.lesson_id = g.lesson_id
          and r.kind = 'revoke'
          and g.revocation_kind = 'manual'
        order by r.requested_at desc, r.request_id desc
        limit 1
      ))"};

// A returning student gets the code of their last buyer, so keep only that gone row.
constexpr db::statement delete_former{"access.delete_former", R"(
    delete from buyers o
    using buyers b
    where b.buyer_id = any($1::uuid[])
      and b.state = 'gone'
      and o.state = 'gone'
      and o.user_id = b.user_id
      and o.subscription_code = b.subscription_code
      and o.scope = b.scope
      and o.hash_hmac = b.hash_hmac
      and o.boom_code_version = b.boom_code_version
      and (o.settled_at, o.buyer_id) < (b.settled_at, b.buyer_id))"};

// The call is over and had no effect. A null due_at means that the call waits for manual action. A retry does
// not go to the end of the backfill queue, where it would soon be reported as a problem.
// One element for each call: $1 buyer, $2 call number, $3 when to retry, $4 Boomstream rejected it, $5 it
// counts as not sent, $6 the error message
constexpr db::statement release_calls{"access.release_calls", R"(
    update buyers b
    set state = case when b.state = 'requested' then 'pending' else b.state end,
        extend = b.extend and (b.state <> 'requested' or b.is_uncertain),
        request_deadline = null,
        due_at = t.due_at,
        rank = case when b.priority = 'backfill' then 'awaited' else b.rank end,
        failures = b.failures + t.failed::int,
        unsent_count = case when t.failed then 0 else b.unsent_count + t.missed::int end,
        reason = nullif(t.reason, ''),
        settled_at = now()
    from unnest($1::uuid[], $2::bigint[], $3::timestamptz[], $4::boolean[], $5::boolean[], $6::text[])
      as t (buyer_id, call_number, due_at, failed, missed, reason)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.request_deadline is not null
    returning b.buyer_id, b.state)"};

constexpr db::statement fail_grants{"access.fail_grants", R"(
    update grants g
    set state = 'failed',
        attempts = g.attempts + 1,
        provider_reason = t.reason,
        next_attempt_at = t.due_at,
        failed_at = clock_timestamp(),
        request_deadline = null,
        updated_at = now()
    from unnest($1::uuid[], $2::text[], $3::timestamptz[]) as t (buyer_id, reason, due_at)
    join buyers b on b.buyer_id = t.buyer_id
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      -- No automatic retry: all grants that waited for this call need manual action.
      and (g.state = 'requested' or (g.state = 'pending' and t.due_at is null))
    returning g.*)"};

} // namespace

void settlement::lock_and_confirm(
    const std::vector<base::uuid>& users, const std::vector<base::uuid>& buyers, const added_buyers& added)
{
    const auto& made = added.made;
    const bool replaces = added.replaces && !made.empty();
    std::vector<db::query> all{{lock_students_of_calls, {users, buyers}}};
    if (replaces)
        all.push_back({retire_replaced, {made.ids, made.numbers}}); // first, so that only one buyer is live
    if (!made.empty()) {
        all.push_back(
            {confirm_buyers, {made.ids, made.numbers, db::timestamp_array(added.ends), added.devices}});
        all.push_back({confirm_complete, {made.ids}});
    }
    const auto confirming = all.size() - 1;
    if (!made.empty()) // also without `replaces`: a grant may have got the scope while the call was in flight
        all.push_back({reassign_grants, {made.ids}});
    if (added.per_video)
        all.push_back({release_incomplete, {made.ids}});
    const auto results = db::exec_by_key(tx_, "access.confirm_calls", all);
    for (const auto& row : results[0])
        if (get<bool>(row, "needs_recheck") || (replaces && added.per_video)) // a replaced video may go now
            to_recheck_.push_back(get<base::uuid>(row, "user_id"));
    if (!made.empty())
        add_issued_events(results[confirming]);
}

void settlement::add_issued_events(const pqxx::result& grants)
{
    for (const auto& row : grants) {
        add_grant_issued_event(envelopes_, row);
        out.confirmed.push_back(read_confirmation_row(row));
    }
}

void settlement::record_extensions(const call_attempts& calls, const times& requested, const times& ends)
{
    if (!calls.empty())
        tx_.exec(end_extensions, calls.ids, calls.numbers, db::timestamp_array(requested),
            db::timestamp_array(ends));
}

void settlement::record_missing_buyers(const call_attempts& calls, const std::vector<std::string>& reasons)
{
    if (calls.empty())
        return;
    for (const auto& row : tx_.exec(mark_buyers_missing, calls.ids, calls.numbers, reasons))
        to_recheck_.push_back(get<base::uuid>(row, "user_id"));
}

void settlement::record_device_renewals(const call_attempts& calls, const std::vector<std::int64_t>& devices)
{
    if (calls.empty() || tx_.exec(record_devices, calls.ids, calls.numbers, devices).affected_rows() == 0)
        return;
    finish_device_renewals(tx_);
    out.has_due_calls = true;
}

void settlement::record_deletions(const call_attempts& calls)
{
    if (calls.empty())
        return;
    for (const auto& row : tx_.exec(mark_buyers_deleted, calls.ids, calls.numbers)) {
        add_grant_revoked_event(envelopes_, row);
        ++out.revoked;
    }
    tx_.exec(delete_former, calls.ids);
}

std::vector<base::uuid> settlement::reschedule_calls(const call_attempts& calls, const times& due,
    const std::vector<bool>& rejected, const std::vector<std::string>& reasons)
{
    std::vector<base::uuid> to_be_added;
    if (calls.empty())
        return to_be_added;
    auto missed = rejected;
    missed.flip();
    for (const auto& row : tx_.exec(
             release_calls, calls.ids, calls.numbers, db::timestamp_array(due), rejected, missed, reasons))
        if (get<buyer_state>(row, "state") == buyer_state::pending)
            to_be_added.push_back(get<base::uuid>(row, "buyer_id"));
    return to_be_added;
}

void settlement::record_rejections(
    const std::vector<base::uuid>& buyers, const std::vector<std::string>& reasons, const times& due)
{
    if (buyers.empty())
        return;
    for (const auto& row : tx_.exec(fail_grants, buyers, reasons, db::timestamp_array(due))) {
        add_grant_failed_event(envelopes_, row);
        ++out.failed;
    }
}

settlement_result settlement::finish()
{
    // A revoke may have waited for one of these calls, and a pending request needs its outcome.
    mark_users_dirty(tx_, to_recheck_, student_rank::single_change);
    outbox::add_envelopes(tx_, envelopes_);
    return std::move(out);
}

} // namespace coursegate::boomstream_grant
