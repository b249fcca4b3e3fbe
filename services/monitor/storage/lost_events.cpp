#include "storage/lost_events.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/slices/slices.hpp"

#include <algorithm>
#include <array>

namespace coursegate::monitor {
namespace {

// A pass is done when its lesson's decision no longer says that tasks are missing. There is nothing to decide
// for a student without an account here, or whose Stepik id is only a note by staff.
constexpr db::statement delete_settled{"monitor.delete_settled", R"(
    delete from monitor.pending_events a where case a.queue
      when 'boomstream-grant.passes' then
        not exists (select from accounts.v_students s where s.stepik_user_id = a.stepik_user_id)
        or not exists (select from learning.v_structure l where l.course_id = a.course_id and l.lesson_id = a.lesson_id
          and not l.is_removed)
        or exists (select from accounts.v_unverified_stepik_ids n where n.stepik_user_id = a.stepik_user_id and a.course_id <> all (n.courses))
        or exists (select from accounts.v_students s join access.v_lesson_decision d using (user_id)
          where s.stepik_user_id = a.stepik_user_id and d.course_id = a.course_id and d.lesson_id = a.lesson_id
            and d.reason <> 'not_passed')
      when 'stepik-sync.requests' then exists (select from learning.v_sync_requests r where r.request_id = a.request_id)
      when 'boomstream-grant.requests' then exists (select from access.v_requests r where r.request_id = a.request_id
          and (a.type <> 'undo_requested' or r.kind like 'undone%'))
        or exists (select from access.v_audits r where r.request_id = a.request_id)
        or exists (select from access.v_buyer_requests r where r.request_id = a.request_id)
      else exists (select from accounts.v_handled_messages h where h.slice = split_part(a.queue, '.', 1)
          and h.handler = a.queue and h.message_id = a.event_id::text) end)"};

// A disabled module's queues and inbox are gone. Its events would count as lost if it were enabled again.
constexpr db::statement delete_of_removed_queues{
    "monitor.delete_of_removed_queues", "delete from monitor.pending_events where queue <> all ($1::text[])"};

// Assumes that the $2 oldest pending events of queue $1 are its dead letters. Here and in select_counts, an event has
// 3 seconds to be processed before it counts.
constexpr db::statement mark_dead_lettered{"monitor.mark_dead_lettered", R"(
    update monitor.pending_events set dead_lettered_at = now() where (event_id, queue) in (select event_id, queue from monitor.pending_events
      where queue = $1 and arrived_at < now() - interval '3 seconds' order by arrived_at limit $2))"};

constexpr db::statement delete_dropped{"monitor.delete_dropped", R"(
    with gone as (delete from monitor.pending_events where dead_lettered_at < now() - interval '1 minute' returning queue)
    insert into monitor.queue_counts as a (queue, hour, dropped_count) select queue, date_trunc('hour', now()), count(*) from gone group by queue
    on conflict (queue, hour) do update set dropped_count = a.dropped_count + excluded.dropped_count)"};

constexpr db::statement select_counts{"monitor.select_counts", R"(
    select queue, coalesce(c.received, 0) as received, coalesce(c.dropped, 0) as dropped, coalesce(w.unsettled, 0) as unsettled,
      coalesce(w.dead_letter_count, 0) as dead_letter_count
    from (select queue, sum(received_count) as received, sum(dropped_count) as dropped from monitor.queue_counts
      where hour > now() - interval '24 hours' group by queue) c
    full join (select queue, count(*) filter (where dead_lettered_at is null) as unsettled,
        count(*) filter (where dead_lettered_at is not null and arrived_at > now() - interval '24 hours') as dead_letter_count
      from monitor.pending_events where arrived_at < now() - interval '3 seconds' group by queue) w using (queue))"};

constexpr db::statement mark_recovered{"monitor.mark_recovered", R"(
    update monitor.pending_events a set resynced_at = now() from accounts.v_students s
    where s.stepik_user_id = a.stepik_user_id and a.queue = 'boomstream-grant.passes' and a.resynced_at is null
      and a.dead_lettered_at is null and a.arrived_at < now() - interval '90 seconds'
    returning s.user_id, a.course_id)"};

constexpr std::array<std::string_view, 3> traceable_queues{
    "boomstream-grant.passes", "boomstream-grant.requests", "stepik-sync.requests"};

} // namespace

bool is_loss_tracked(const amqp::queue& queue)
{
    return !queue.uses_inbox ||
           std::find(traceable_queues.begin(), traceable_queues.end(), queue.name) != traceable_queues.end();
}

void settle_pending_events(db::transaction& tx, const std::map<std::string, std::int64_t>& dead)
{
    std::vector<std::string> queues;
    for (const auto& q : slices::full_topology().queues)
        queues.push_back(q.name);
    tx.exec(delete_of_removed_queues, queues);
    tx.exec(delete_settled);
    for (const auto& [queue, messages] : dead)
        if (messages > 0)
            tx.exec(mark_dead_lettered, queue, messages);
    tx.exec(delete_dropped);
}

std::map<std::string, queue_count> count_queue_events(db::transaction& tx)
{
    std::map<std::string, queue_count> out;
    for (const auto& row : tx.exec(select_counts))
        out[db::get<std::string>(row, "queue")] = {db::get<std::int64_t>(row, "received"),
            db::get<std::int64_t>(row, "dropped"), db::get<std::int64_t>(row, "unsettled"),
            db::get<std::int64_t>(row, "dead_letter_count")};
    return out;
}

void recover_lost_passes(db::transaction& tx)
{
    for (const auto& row : tx.exec(mark_recovered)) {
        events::entitlement_changed event; // only triggers a reconciliation of the student
        event.user_id = db::get<base::uuid>(row, "user_id");
        event.course_id = db::get<std::int64_t>(row, "course_id");
        outbox::add(tx, "monitor", event);
    }
}

} // namespace coursegate::monitor
