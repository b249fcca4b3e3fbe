#include "storage/event_log_processing.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"

#include <functional>

namespace coursegate::monitor {
namespace {

constexpr db::statement lock_cursor{
    "monitor.lock_cursor", "select xid::text as xid, seq from monitor.event_log_cursor for update"};

constexpr db::statement find_page_end{"monitor.find_page_end", R"(
    select xid::text as xid, seq, rows from (select xid, seq, count(*) over () as rows from
        (select xid, seq from accounts.v_event_log where (xid, seq) > ($1::xid8, $2::bigint)
          and xid < pg_snapshot_xmin(pg_current_snapshot()) order by xid, seq limit $3) page) counted
    order by counted.xid desc, seq desc limit 1)"};

// In the statements below, $1 to $4 are the page's bounds in the log, as monitor.events_between() takes them.
constexpr db::statement count_arrivals{"monitor.count_arrivals", R"(
    insert into monitor.queue_counts as a (queue, hour, received_count)
    select q.queue, date_trunc('hour', e.recorded_at), count(*) from monitor.events_between($1, $2, $3, $4) e
    join unnest($5::text[], $6::text[]) as q (queue, type) using (type) group by 1, 2
    on conflict (queue, hour) do update set received_count = a.received_count + excluded.received_count)"};

// Records the events whose processing we expect to see. Backfill from a course's first sweep may wait long, and is
// left out.
constexpr db::statement insert_pending_work{"monitor.insert_pending_work", R"(
    insert into monitor.pending_events (event_id, queue, type, arrived_at, course_id, lesson_id, stepik_user_id, request_id)
    select (event->>'id')::uuid, queue, type, recorded_at, (data->>'course_id')::bigint, (data->>'lesson_id')::bigint,
      (data->>'stepik_user_id')::bigint, (data->>'request_id')::uuid
    from monitor.events_between($1, $2, $3, $4)
    join (values ('boomstream-grant.passes', 'lesson_passed'), ('stepik-sync.requests', 'sync_requested'),
      ('boomstream-grant.requests', 'grant_requested'), ('boomstream-grant.requests', 'grant_revoke_requested'),
      ('boomstream-grant.requests', 'undo_requested'), ('boomstream-grant.requests', 'audit_requested'),
      ('boomstream-grant.requests', 'device_reset_requested'), ('boomstream-grant.requests', 'buyer_import_requested')) as q (queue, type)
      using (type)
    where data->>'backfill' is distinct from 'true' on conflict do nothing)"};

constexpr db::statement insert_pending_inbox_events{"monitor.insert_pending_inbox_events", R"(
    insert into monitor.pending_events (event_id, queue, type, arrived_at)
    select (event->>'id')::uuid, queue, type, recorded_at from monitor.events_between($1, $2, $3, $4)
    join unnest($5::text[], $6::text[]) as q (queue, type) using (type) where recorded_at > $7::timestamptz
    on conflict do nothing)"};

constexpr db::statement record_videos{"monitor.record_videos", R"(
    insert into monitor.grant_timings (grant_id, course_id, lesson_id, earliest_passed_at, latest_passed_at, seen_at, requested_at, confirmed_at)
    select (data->>'grant_id')::uuid, (data->>'course_id')::bigint, (data->>'lesson_id')::bigint,
      (data->>'earliest_passed_at')::timestamptz, (data->>'latest_passed_at')::timestamptz, (data->>'seen_at')::timestamptz,
      (data->>'requested_at')::timestamptz, (data->>'confirmed_at')::timestamptz
    from monitor.events_between($1, $2, $3, $4)
    where type = 'grant_issued' and data->>'priority' = 'fresh' and data->>'seen_at' is not null
      and coalesce(data->>'earliest_passed_at', data->>'seen_at')::timestamptz > recorded_at - interval '1 day' -- longer ago: the course had paused
    on conflict do nothing
    returning course_id, extract(epoch from confirmed_at - coalesce(earliest_passed_at, latest_passed_at, seen_at))::double precision as seconds)"};

constexpr db::statement record_notified{"monitor.record_notified", R"(
    update monitor.grant_timings v set notified_at = (e.data->>'notified_at')::timestamptz
    from monitor.events_between($1, $2, $3, $4) e join access.v_grants g on g.user_id = (e.data->>'user_id')::uuid
      and g.course_id = (e.data->>'course_id')::bigint and e.data->'lesson_ids' @> to_jsonb(g.lesson_id)
    where e.type = 'notification_sent' and v.grant_id = g.grant_id and v.notified_at is null)"};

constexpr db::statement advance_cursor{
    "monitor.advance_cursor", "update monitor.event_log_cursor set xid = $1::xid8, seq = $2"};

// The queues' bindings: one entry per queue and event type.
struct queue_bindings
{
    std::vector<std::string> queues, types;
};

queue_bindings list_queue_bindings(const std::function<bool(const amqp::queue&)>& predicate)
{
    queue_bindings out;
    for (const auto& queue : slices::full_topology().queues)
        for (const auto& key : queue.bindings)
            if (predicate(queue)) {
                out.queues.push_back(queue.name);
                out.types.push_back(key.substr(0, key.find('.')));
            }
    return out;
}

} // namespace

const db::due_condition log_has_new_events{std::chrono::seconds(2), R"(
    (select seq from accounts.v_event_log where (xid, seq) > ((select xid from monitor.event_log_cursor), (select seq from monitor.event_log_cursor))
      order by xid, seq limit 1) is not null)"};

bool is_bad_event_error(const std::exception& error)
{
    constexpr auto data_exception = "22";
    const auto* const reported = dynamic_cast<const pqxx::sql_error*>(&error);
    return reported != nullptr && reported->sqlstate().starts_with(data_exception);
}

void skip_next_event(db::transaction& tx)
{
    const auto cursor = tx.exec(lock_cursor)[0];
    const auto next =
        tx.exec(find_page_end, db::get<std::string>(cursor, "xid"), db::get<std::int64_t>(cursor, "seq"), 1);
    if (!next.empty())
        tx.exec(advance_cursor, db::get<std::string>(next[0], "xid"), db::get<std::int64_t>(next[0], "seq"));
}

log_batch process_log_batch(db::transaction& tx, base::time_point inbox_expected_from, int page_rows)
{
    log_batch out;
    const auto cursor = tx.exec(lock_cursor)[0];
    const auto from_xid = db::get<std::string>(cursor, "xid");
    const auto from_seq = db::get<std::int64_t>(cursor, "seq");
    const auto end = tx.exec(find_page_end, from_xid, from_seq, page_rows);
    if (end.empty())
        return out;
    const auto xid = db::get<std::string>(end[0], "xid");
    const auto seq = db::get<std::int64_t>(end[0], "seq");
    out.more = db::get<std::int64_t>(end[0], "rows") == page_rows;
    static const auto all = list_queue_bindings([](const amqp::queue&) { return true; });
    static const auto bindings_without_inbox =
        list_queue_bindings([](const amqp::queue& queue) { return !queue.uses_inbox; });
    const std::vector<db::param> page{from_xid, from_seq, xid, seq};
    const auto page_with = [&](const queue_bindings& bindings) {
        auto args = page;
        args.emplace_back(bindings.queues);
        args.emplace_back(bindings.types);
        return args;
    };
    auto inbox_args = page_with(bindings_without_inbox);
    inbox_args.emplace_back(inbox_expected_from);
    const auto results = tx.exec_batch(
        "monitor.follow_log", {{record_videos, page}, {record_notified, page},
                                  {count_arrivals, page_with(all)}, {insert_pending_work, page},
                                  {insert_pending_inbox_events, inbox_args}, {advance_cursor, {xid, seq}}});
    for (const auto& r : results[0])
        out.opened.push_back({db::get<std::int64_t>(r, "course_id"), db::get<double>(r, "seconds")});
    return out;
}

} // namespace coursegate::monitor
