#include "coursegate/courses/sync_requests.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::courses {

BOOST_DESCRIBE_STRUCT(sync_state, (), (finished_at, outcome, detail))

namespace {

constexpr db::statement select_sync_request{"checks.select_sync_request",
    "select finished_at, outcome, detail from learning.v_sync_requests where request_id = $1"};

// Counts our unanswered requests of the last ten minutes. Older requests were lost or never read, and would
// distort every estimate.
constexpr db::statement count_waiting{"checks.count_waiting", R"(
    select count(*) as waiting from accounts.v_requests r
    left join learning.v_sync_requests s on s.request_id = r.request_id
    where r.kind = 'sync' and r.requested_at > now() - interval '10 minutes' and r.request_id <> $1
      and s.finished_at is null)"};

constexpr db::statement select_recent_syncs{"checks.select_recent_syncs", R"(
    with last as (select r.requested_at, s.finished_at from accounts.v_requests r
      join learning.v_sync_requests s on s.request_id = r.request_id
      where r.kind = 'sync' and r.requested_at > now() - interval '1 hour' and s.finished_at is not null
        and s.outcome = 'checked' order by s.finished_at desc limit 20)
    select extract(epoch from finished_at - requested_at)::double precision as took,
      -- A gap counts only where this one was already waiting when the one before it was answered: otherwise
      -- nobody was asking, and the gap says nothing about the pace.
      case when requested_at < lag(finished_at) over by_time
      then extract(epoch from finished_at - lag(finished_at) over by_time)::double precision end as gap
    from last window by_time as (order by finished_at))"};

constexpr db::statement select_reading{"checks.select_reading",
    "select ok, coalesce(problems[1], last_error) as problem from learning.v_course_health "
    "where course_id = $1"};

} // namespace

std::optional<sync_state> find_sync_request(db::transaction& tx, const base::uuid& request_id)
{
    return db::read_first<sync_state>(tx.exec(select_sync_request, request_id));
}

recent_syncs load_recent_syncs(db::transaction& tx, std::int64_t course_id, const base::uuid& except)
{
    recent_syncs out;
    out.waiting = db::get<int>(tx.exec(count_waiting, except)[0], "waiting");
    for (const auto& r : tx.exec(select_recent_syncs)) {
        out.took_seconds.push_back(db::get<double>(r, "took"));
        if (const auto gap = db::get_optional<double>(r, "gap"))
            out.gaps_seconds.push_back(*gap);
    }
    const auto reading = tx.exec(select_reading, course_id);
    if (!reading.empty() && !db::get<bool>(reading[0], "ok")) {
        out.stepik_readable = false;
        out.problem = db::get_optional<std::string>(reading[0], "problem").value_or("unknown");
    }
    return out;
}

} // namespace coursegate::courses
