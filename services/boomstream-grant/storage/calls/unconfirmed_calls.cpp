#include "storage/calls/unconfirmed_calls.hpp"

#include "coursegate/db/bulk_write.hpp"
#include "coursegate/db/exec_by_key.hpp"
#include "coursegate/log/log.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/students/student_locks.hpp"

namespace coursegate::boomstream_grant {

using db::get;

namespace {

// The condition for `courses` is that of claim_due_probes (api_key_health.cpp); change both together.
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

// A call is repeated at once for two minutes. After that the delay is half of the time beyond those, up to 30 minutes,
// so that unreadable responses do not use up the rate limit.
constexpr db::statement repeat_calls{"access.repeat_calls", R"(
    update buyers b
    set state = case when b.state = 'requested' then 'pending' else b.state end,
        is_uncertain = b.state <> 'live',
        request_deadline = null,
        unsent_count = b.unsent_count + 1,
        rank = case when b.priority = 'backfill' then 'awaited' else b.rank end,
        settled_at = now(),
        due_at = now() + least(interval '30 minutes',
          greatest(interval '0', now() - b.failing_since - interval '2 minutes') / 2)
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.request_deadline is not null) is true)"};

// A call whose code cannot be decrypted cannot be repeated, so it waits for a person.
constexpr db::statement give_up_calls{"access.give_up_calls", R"(
    update buyers b
    set state = case when b.state = 'requested' then 'pending' else b.state end,
        extend = b.extend and (b.state <> 'requested' or b.is_uncertain),
        request_deadline = null,
        due_at = null,
        failures = b.failures + 1,
        unsent_count = 0,
        reason = t.reason,
        settled_at = now()
    from jsonb_to_recordset($1) as t (buyer_id uuid, call_number int, reason text)
    where b.buyer_id = t.buyer_id and b.call_number = t.call_number and (b.request_deadline is not null) is true)"};

bool has_readable_code(const pqxx::row& row, const base::keyring& keys)
{
    const auto buyer_id = get<base::uuid>(row, "buyer_id");
    const auto code = decrypt_access_code(keys, buyer_id, db::get_bytes(row, "hash_ciphertext"));
    if (!code.has_value())
        log::error("could not decrypt access code of buyer",
            {{"buyer_id", buyer_id}, {"error", code.error().code.message()}});
    return code.has_value() && !code->empty();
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
    const auto row = tx.exec(select_unresolved).at(0);
    return {get<bool>(row, "calls"), get<bool>(row, "courses"), get<bool>(row, "buyers")};
}

requeued_calls requeue_unknown_outcome_calls(
    db::transaction& tx, const base::keyring& keys, const std::vector<base::uuid>& awaited)
{
    requeued_calls requeued;
    db::bulk_write writes{repeat_calls, give_up_calls};
    for (const auto& row : tx.exec(select_expired, awaited)) {
        requeued.user_ids.push_back(get<base::uuid>(row, "user_id"));
        const bool can_repeat = has_readable_code(row, keys);
        requeued.count += can_repeat ? 1 : 0;
        writes.add(can_repeat ? repeat_calls : give_up_calls,
            {{"buyer_id", get<base::uuid>(row, "buyer_id")}, {"call_number", get<int>(row, "call_number")},
                {"reason", unreadable_code}});
    }
    if (!requeued.user_ids.empty()) {
        tx.exec(lock_students, requeued.user_ids);
        db::exec_by_key(tx, "access.requeue_calls", writes.queries());
    }
    return requeued;
}

} // namespace coursegate::boomstream_grant
