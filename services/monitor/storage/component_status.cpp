#include "storage/component_status.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::monitor {

BOOST_DESCRIBE_STRUCT(outage, (), (part, started_at, ended_at))

namespace {

// A problem in one course concerns only its author; a component is broken when all courses have the problem. Two
// failed runs of the canary student count too, whatever the daemons report. A cohort's unlock date queues many
// grants at once; they do not count as late while some were confirmed in the last minute (`is_cohort_moving`).
// `offset 0` keeps the test for a confirmed grant one lookup for each course (decision 109).
constexpr db::statement select_broken{"monitor.select_broken", R"(
    with canary as (select (array_agg(component order by started_at desc))[1] as component from (select component, started_at from monitor.canary_runs
        where ended_at > now() - interval '15 minutes' order by started_at desc limit 2) last
        having count(*) filter (where component <> '') = 2
          and exists (select from catalog.v_course_titles where state = 'connected')), -- the canary needs a course
      provider_health as (select h.*, exists (select from access.v_grants g where g.course_id = h.course_id and g.priority = 'fresh'
          and g.seen_at is null and g.confirmed_at > now() - interval '1 minute' offset 0) as is_cohort_moving
        from access.v_provider_health h join catalog.v_course_titles c using (course_id) where c.state = 'connected'),
      found (part, is_broken) as (values
      ('stepik', exists (select from canary where component = 'stepik') or coalesce((select bool_and(not h.ok)
        from learning.v_course_health h join catalog.v_course_titles c using (course_id)
        where c.state = 'connected' and h.last_good_sweep_at is not null), false)),
      ('boomstream', exists (select from canary where component = 'boomstream')
        or coalesce((select bool_and(not ok) or bool_or(circuit = 'open') from provider_health), false)),
      ('site', exists (select from canary where component = 'web-gateway')),
      ('bot', exists (select from telegram.v_bots)
        and not exists (select from pg_stat_activity where datname = current_database() and application_name = 'telegram-bot')),
      ('videos', exists (select from canary where component <> 'web-gateway')
        or coalesce((select max(last_ok_at) < now() - interval '2 minutes' from provider_health), false)
        or (select count(distinct user_id) >= 3 from access.v_grants join provider_health using (course_id) where provider_health.ok and priority = 'fresh'
          and (seen_at is not null or cause in ('manual', 'entitled') or not is_cohort_moving)
          and state in ('pending', 'requested') and queued_at < now() - $1::bigint * interval '1 second')))
    select part from found where is_broken)"};

constexpr db::statement end_outages{"monitor.end_outages",
    "update monitor.outages set ended_at = now() where ended_at is null and part <> all ($1::text[])"};

constexpr db::statement begin_outages{"monitor.begin_outages",
    "insert into monitor.outages (part) select unnest($1::text[]) on conflict do nothing"};

constexpr db::statement insert_database_outage{"monitor.insert_database_outage",
    "insert into monitor.outages (part, started_at, ended_at) select part, $1, now() from unnest('{videos,site}'::text[]) part"
    " on conflict do nothing"};

constexpr db::statement select_outages{"monitor.select_outages",
    "select part, started_at, ended_at from monitor.outages where coalesce(ended_at, now()) > now() - interval '30 days'"
    " order by ended_at is not null, started_at desc, part limit 50"};

constexpr db::statement select_median{"monitor.select_median", R"(
    select exists (select from telegram.v_bots) as has_bot,
      percentile_disc(0.5) within group (order by seconds) as median_seconds
    from monitor.recent_videos)"};

constexpr db::statement select_latency{"monitor.select_latency", R"(
    select course_id, coalesce(nullif(c.title, ''), course_id::text) as title, count(*) as videos,
      avg((seconds <= $1)::int)::double precision as in_time,
      percentile_disc(0.5) within group (order by seconds) as p50, percentile_disc(0.95) within group (order by seconds) as p95,
      percentile_disc(0.99) within group (order by seconds) as p99
    from monitor.recent_videos left join catalog.v_course_titles c using (course_id)
    group by course_id, c.title order by 2, 1)"};

constexpr db::statement delete_old_videos{"monitor.delete_old_videos",
    "delete from monitor.grant_timings where confirmed_at < now() - interval '30 days'"};
constexpr db::statement delete_old_runs{"monitor.delete_old_runs",
    "delete from monitor.canary_runs where started_at < now() - interval '30 days'"};
constexpr db::statement delete_old_outages{
    "monitor.delete_old_outages", "delete from monitor.outages where ended_at < now() - interval '30 days'"};
// After a day the student has been reconciled many times, so the lost event no longer matters.
constexpr db::statement delete_old_pending_events{"monitor.delete_old_pending_events",
    "delete from monitor.pending_events where arrived_at < now() - interval '1 day' and dead_lettered_at is null"};
constexpr db::statement delete_old_queue_counts{"monitor.delete_old_queue_counts",
    "delete from monitor.queue_counts where hour < now() - interval '2 days'"};

} // namespace

std::set<status_component> find_failing_components(db::transaction& tx, std::chrono::seconds target)
{
    std::set<status_component> out;
    for (const auto& r : tx.exec(select_broken, static_cast<std::int64_t>(target.count())))
        out.insert(db::get<status_component>(r, "part"));
    return out;
}

void record_outages(db::transaction& tx, const std::set<status_component>& broken)
{
    std::vector<std::string> all;
    for (const auto part : broken)
        all.emplace_back(base::name_of(part));
    tx.exec(end_outages, all);
    tx.exec(begin_outages, all);
}

void record_database_outage(db::transaction& tx, base::time_point since)
{
    tx.exec(insert_database_outage, since);
}

status_history load_status_history(db::transaction& tx)
{
    status_history out;
    for (const auto& row : tx.exec(select_outages))
        if (base::find_enum<status_component>(
                db::get<std::string>(row, "part"))) // a later version may have more
            out.outages.push_back(db::read<outage>(row));
    const auto median = tx.exec(select_median)[0];
    out.has_bot = db::get<bool>(median, "has_bot");
    out.median_seconds = db::get_optional<double>(median, "median_seconds");
    return out;
}

std::vector<unlock_latency> load_unlock_latency(db::transaction& tx, std::chrono::seconds target)
{
    std::vector<unlock_latency> out;
    for (const auto& row : tx.exec(select_latency, static_cast<double>(target.count())))
        out.push_back({db::get<std::int64_t>(row, "course_id"), db::get<std::string>(row, "title"),
            db::get<std::int64_t>(row, "videos"), db::get<double>(row, "in_time"),
            db::get<double>(row, "p50"), db::get<double>(row, "p95"), db::get<double>(row, "p99")});
    return out;
}

void purge_old_rows(db::transaction& tx)
{
    for (const auto* old : {&delete_old_videos, &delete_old_runs, &delete_old_outages,
             &delete_old_pending_events, &delete_old_queue_counts})
        tx.exec(*old);
}

} // namespace coursegate::monitor
