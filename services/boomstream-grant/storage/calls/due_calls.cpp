#include "storage/calls/due_calls.hpp"

#include "storage/students/dirty_students.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

namespace coursegate::boomstream_grant {
namespace {

// The conditions under which the due call of buyer `b` in course `c` may be sent. They are SQL fragments, because
// PostgreSQL does not inline a function that has a subquery.

// Deletions and updates are always allowed. A buyer is added only if it has not expired, and in a paused course only if
// its lesson stays unlocked (kept_scopes). So a pause takes effect at once, before any plan has dropped the other
// buyers.
// `offset 0` keeps the planner from hashing all kept scopes instead of looking one up (decision 109).
constexpr auto course_allows_call = R"(
    (
      b.state in ('closing', 'live')
      or b.ends_at > now()
        and (
          c.connected
          or exists (
            select from kept_scopes k
            where (k.user_id, k.subscription_code, k.scope) = (b.user_id, b.subscription_code, b.scope)
            offset 0
          )
        )
    ))";

// The caller has checked this, but its list of courses may be older than the key's rejection, which makes the call due
// again at once.
constexpr auto api_key_works =
    "not exists (select from provider_health h where h.course_id = c.course_id and not h.ok)";

constexpr auto no_call_in_flight = R"(
    b.request_deadline is null
    and not exists (
      select from buyers o
      where o.user_id = b.user_id
        and o.subscription_code = b.subscription_code
        and o.scope = b.scope
        and o.request_deadline is not null
    ))";

// Deleting an old buyer after adding one with the same code would delete the new one.
constexpr auto code_awaits_no_deletion = R"(
    not (
      b.state = 'pending'
      and exists (
        select from buyers o
        where o.user_id = b.user_id
          and o.subscription_code = b.subscription_code
          and o.scope = b.scope
          and o.state = 'closing'
          and coalesce(o.hash_hmac = b.hash_hmac, true)
      )
    ))";

// In a single subscription, the duplicate email probe decides which address a new buyer gets.
constexpr auto email_is_decided = R"(
    (
      b.scope = '*'
      or b.state <> 'pending'
      or b.subscription_code = any (array(
        select subscription_code
        from duplicate_email_probes a
        where a.course_id = c.course_id and a.admits_buyers
      ))
    ))";

// Reads course by course, so that the query never scans the backlog of a course with a broken key.
const std::string select_due_calls_sql = fmt::format(R"(
    select d.*
    from unnest($1::bigint[], $2::boolean[]) as c (course_id, connected)
    cross join lateral (
      select b.buyer_id, b.user_id, b.course_id, b.subscription_code, b.boom_media, b.scope, b.state,
        b.call_number, b.rank, b.due_at, b.position
      from buyers b
      where b.course_id = c.course_id
        and b.priority = $3
        and b.due_at <= now()
        and {}
        and {}
        and {}
        and {}
      order by b.rank, b.due_at, b.position
      limit $4
      for update of b skip locked
    ) d
    order by rank, due_at, position)",
    course_allows_call, api_key_works, buyer_is_unblocked(), email_is_decided);
const db::statement select_due_calls{"access.select_due_calls", select_due_calls_sql, db::plan_each_call};

constexpr db::statement select_pending_work{"access.select_pending_work", R"(
    select
      exists (
        select from reconcile_queue
        where priority = $1
      )
      or exists (
        select from catalog.v_courses c
        left join provider_health h using (course_id)
        where coalesce(h.ok, true)
          and not exists (select from accounts.v_boomstream_pause)
          and c.boomstream_api_key_ciphertext is not null
          and exists (
            select from buyers b
            where b.course_id = c.course_id
              and b.priority = $1
              and b.due_at <= now()
              and (
                c.state = 'connected'
                or b.state in ('closing', 'live')
                or exists (
                  select from kept_scopes k
                  where (k.user_id, k.subscription_code, k.scope) = (b.user_id, b.subscription_code, b.scope)
                  offset 0
                )
              )
          )
      ) as any)"};

constexpr db::statement retry_waiting_calls{"access.retry_waiting_calls", R"(
    update buyers
    set due_at = now(),
        failures = 0
    where course_id = $1
      and state = 'pending'
      and (due_at is null or failures > 0)
      and request_deadline is null)"};

} // namespace

std::string buyer_is_unblocked()
{
    return fmt::format("{} and {}", no_call_in_flight, code_awaits_no_deletion);
}

pqxx::result lock_due_calls(db::transaction& tx, const std::vector<std::int64_t>& course_ids,
    const std::vector<bool>& is_connected, call_priority priority, int limit)
{
    return tx.exec(select_due_calls, course_ids, is_connected, priority, limit);
}

void retry_blocked_calls(db::transaction& tx, std::int64_t course_id)
{
    if (tx.exec(retry_waiting_calls, course_id).affected_rows() > 0) {
        tx.wake_after_commit(fresh_topic);
        tx.wake_after_commit(backfill_topic);
    }
}

db::due_condition work_is_pending(call_priority priority)
{
    const auto sql_for = [](call_priority queue) {
        return "(" +
               boost::replace_all_copy(std::string(select_pending_work.sql), "$1",
                   "'" + std::string(base::name_of(queue)) + "'") +
               ")";
    };
    static const auto fresh = sql_for(call_priority::fresh), backfill = sql_for(call_priority::backfill);
    return {std::chrono::seconds(1), priority == call_priority::fresh ? fresh : backfill};
}

bool has_pending_work(db::transaction& tx, call_priority priority)
{
    return db::get<bool>(tx.exec(select_pending_work, priority)[0], "any");
}

} // namespace coursegate::boomstream_grant
