#include "storage/calls/unconfirmed_calls.hpp"

#include "coursegate/log/log.hpp"
#include "storage/calls/call_settlement.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/students/dirty_students.hpp"

namespace coursegate::boomstream_grant {

using db::get;

namespace {

// `courses`: claim_due_probes (api_key_health.cpp) would take a row.
constexpr db::statement select_unresolved{"access.select_unresolved", R"(
    select
      exists (
        select from buyers
        where request_deadline <= now()
      ) as calls,
      exists (
        select from provider_health
        where next_probe_at <= now()
          and (
            not ok
            or course_id = (
              select q.course_id
              from provider_health q
              join catalog.v_courses c using (course_id)
              where q.ok
                and (
                  c.state = 'connected'
                  or c.course_id not in (table catalog.v_ended_courses) and c.course_id in (table courses_with_grants)
                )
                and (select max(last_ok_at) from provider_health) < now() - interval '1 minute'
              order by q.last_ok_at
              limit 1
            )
          )
      ) as courses,
      exists (
        select from buyer_requests
        where kind = 'playback' and state = 'pending'
      )
      or exists (
        select from buyers b
        left join subscription_lists l using (subscription_code)
        where b.state = 'live'
          and b.max_activations = 0
          and not b.renew
          and (l.activations > 0 or coalesce(l.fetch_activations_at, '-infinity') <= now())
      ) as buyers)"};

constexpr db::statement select_expired{"access.select_expired", R"(
    select buyer_id, call_number, user_id, hash_ciphertext
    from buyers
    where request_deadline <= now() and buyer_id <> all($1::uuid[]))"};

// After two minutes of failures the pauses grow, so that unreadable responses do not use up the budget.
constexpr db::statement repeat_calls{"access.repeat_calls", R"(
    with b as (
      update buyers x
      set state = case when x.state = 'requested' then 'pending' else x.state end,
          is_uncertain = x.state <> 'live',
          request_deadline = null,
          unsent_count = x.unsent_count + 1,
          rank = case when x.priority = 'backfill' then 'awaited' else x.rank end,
          settled_at = now(),
          due_at = now() + least(interval '30 minutes',
            greatest(interval '0', now() - x.failing_since - interval '2 minutes') / 2)
      from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
      where x.buyer_id = t.buyer_id
        and x.call_number = t.call_number
        and x.request_deadline is not null
      returning x.user_id, x.subscription_code, x.scope, x.state, x.reason
    )
    update grants g
    set state = 'pending',
        attempts = g.attempts + 1,
        provider_reason = b.reason,
        request_deadline = null,
        updated_at = now()
    from b
    where g.user_id = b.user_id
      and g.subscription_code = b.subscription_code
      and b.scope = any (g.scopes)
      and b.state = 'pending'
      and g.state = 'requested')"};

// Empty if the code cannot be decrypted.
base::secret decrypt_row_code(const pqxx::row& row, const base::keyring& keys)
{
    const auto id = get<base::uuid>(row, "buyer_id");
    auto hash = decrypt_access_code(keys, id, db::get_bytes(row, "hash_ciphertext"));
    if (hash.has_value())
        return std::move(*hash);
    log::error(
        "could not decrypt access code of buyer", {{"buyer_id", id}, {"error", hash.error().code.message()}});
    return {};
}

// A call whose code cannot be decrypted cannot be repeated, so it waits for manual action.
void fail_undecryptable_calls(settlement& s, const call_attempts& f)
{
    const auto n = f.ids.size();
    const auto failing = s.reschedule_calls(
        f, times(n), std::vector<bool>(n, true), std::vector<std::string>(n, unreadable_code));
    const std::vector<std::string> reasons(failing.size(), unreadable_code);
    s.record_rejections(failing, reasons, times(failing.size()));
}

} // namespace

db::due_condition work_is_unresolved()
{
    static const auto sql =
        "(select calls or courses or buyers from (" + std::string(select_unresolved.sql) + ") work)";
    return {std::chrono::seconds(1), sql};
}

unresolved_work find_unresolved_work(db::transaction& tx)
{
    const auto r = tx.exec(select_unresolved);
    return {get<bool>(r[0], "calls"), get<bool>(r[0], "courses"), get<bool>(r[0], "buyers")};
}

requeued_calls requeue_unknown_outcome_calls(
    db::transaction& tx, const base::keyring& keys, const std::vector<base::uuid>& awaited)
{
    std::vector<base::uuid> users;
    call_attempts repeated, unreadable;
    for (const auto& row : tx.exec(select_expired, awaited)) {
        users.push_back(get<base::uuid>(row, "user_id"));
        auto& calls = decrypt_row_code(row, keys).empty() ? unreadable : repeated;
        calls.add(get<base::uuid>(row, "buyer_id"), get<int>(row, "call_number"));
    }
    if (users.empty())
        return {};
    settlement s(tx);
    s.lock_and_confirm(users, repeated.ids, {});
    fail_undecryptable_calls(s, unreadable);
    tx.exec(repeat_calls, repeated.ids, repeated.numbers);
    // Plans leave a call in flight alone, so whatever has changed meanwhile is planned now.
    mark_users_dirty(tx, users, student_rank::single_change);
    s.out.has_due_calls = true;
    return {static_cast<int>(repeated.ids.size()), s.finish()};
}

} // namespace coursegate::boomstream_grant
