#include "storage/attempts/attempt_deadline_timer.hpp"

#include "storage/attempts/attempts.hpp"

#include "coursegate/db/rows.hpp"

#include <cstddef>

namespace coursegate::rewards {
namespace {

constexpr std::size_t submit_batch_size = 25;

constexpr db::statement select_any_open_attempt{"rewards.select_any_open_attempt", R"(
    select from rewards.exam_attempts where submitted_at is null limit 1)"};

// Returns no row while web-gateway is down, so that no heartbeat is written and the outage continues. If
// gateway_is_connected() was false even when the last attempt began (not is_gateway_reachable), that function cannot
// detect the gateway, which then counts as up.
constexpr db::statement lock_exam_clock{"rewards.lock_exam_clock", R"(
    select from rewards.exam_clock where not is_gateway_reachable or rewards.gateway_is_connected() for update)"};

// Writes the heartbeat, and extends each open attempt by the outage since the previous one.
constexpr db::statement update_exam_heartbeat{"rewards.update_exam_heartbeat", R"(
    with lost as (
        select s.attempt_id, rewards.outage_duration(s.started_at, c.heartbeat_at, statement_timestamp()) as outage
        from rewards.exam_attempts s, rewards.exam_clock c where s.submitted_at is null),
    given as (
        update rewards.exam_attempts s set ends_at = s.ends_at + l.outage, extra_time = s.extra_time + l.outage
        from lost l where s.attempt_id = l.attempt_id and l.outage > interval '0' and s.submitted_at is null)
    update rewards.exam_clock set heartbeat_at = statement_timestamp())"};

// Claims a batch of attempts whose time is over. Other instances skip these rows.
constexpr db::statement lock_overdue_attempts{"rewards.lock_overdue_attempts", R"(
    select s.attempt_id from rewards.exam_attempts s join rewards.timed_attempts t using (attempt_id)
    where s.submitted_at is null and t.submitted_at is null and not t.is_open
    limit $1 for no key update of s skip locked)"};

// Stores the value of gateway_is_connected() in is_gateway_reachable. It flips the flag only if the two differ, so the
// row is usually neither written nor locked.
constexpr db::statement update_gateway_reachability{"rewards.update_gateway_reachability", R"(
    update rewards.exam_clock set is_gateway_reachable = not is_gateway_reachable
    where is_gateway_reachable <> rewards.gateway_is_connected())"};

void write_exam_heartbeat(db::transaction& tx)
{
    if (!tx.exec(lock_exam_clock).empty())
        tx.exec(update_exam_heartbeat);
}

// True: more attempts may be overdue.
bool submit_overdue_attempts(db::transaction& tx)
{
    const auto overdue =
        db::column<base::uuid>(tx.exec(lock_overdue_attempts, submit_batch_size), "attempt_id");
    for (const auto& id : overdue)
        submit_attempt(tx, id);
    return overdue.size() == submit_batch_size;
}

} // namespace

async::task<void> tick_exam_clock(db::pool& db)
{
    bool has_work =
        co_await db.read_once([](db::transaction& tx) { return !tx.exec(select_any_open_attempt).empty(); });
    while (has_work) { // each round writes a heartbeat, so that a long queue does not look like an outage
        co_await db.transact(write_exam_heartbeat);
        has_work = co_await db.transact(submit_overdue_attempts);
    }
}

void record_gateway_reachability(db::transaction& tx)
{
    tx.exec(update_gateway_reachability);
}

} // namespace coursegate::rewards
