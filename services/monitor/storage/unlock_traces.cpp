#include "storage/unlock_traces.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::monitor {

BOOST_DESCRIBE_STRUCT(unlock_trace, (),
    (grant_id, course_id, lesson_id, latest_passed_at, seen_at, requested_at, confirmed_at, notified_at))

namespace {

constexpr db::statement select_finished{"monitor.select_finished", R"(
    select grant_id, course_id, lesson_id, least(coalesce(latest_passed_at, seen_at), seen_at) as latest_passed_at, seen_at, requested_at,
      confirmed_at, notified_at
    from monitor.grant_timings where exported_at is null and confirmed_at > now() - interval '1 hour'
      and (notified_at is not null or confirmed_at < now() - interval '1 minute')
    order by confirmed_at limit $1)"};

constexpr db::statement update_exported{"monitor.update_exported",
    "update monitor.grant_timings set exported_at = now() where grant_id = any ($1::uuid[])"};

} // namespace

std::vector<unlock_trace> list_unexported_traces(db::transaction& tx, int limit)
{
    return db::read_all<unlock_trace>(tx.exec(select_finished, limit));
}

void mark_traces_exported(db::transaction& tx, const std::vector<unlock_trace>& all)
{
    std::vector<base::uuid> ids;
    for (const auto& p : all)
        ids.push_back(p.grant_id);
    tx.exec(update_exported, ids);
}

} // namespace coursegate::monitor
