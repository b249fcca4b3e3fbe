#include "storage/canary_runs.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/sync_requested.hpp"
#include "coursegate/outbox/outbox.hpp"

namespace coursegate::monitor {

BOOST_DESCRIBE_STRUCT(step_status, (), (is_done, is_taken, daemon_is_here, is_unsent, problem))

namespace {

constexpr std::string_view canary_service = "monitor";

// Picks the course whose last run is oldest, unless a run that began in the last three minutes is still unfinished.
// The run gets a lesson if its course has had none for $3 seconds. The lesson's video must need a new buyer: if the
// student already has the group's code, Boomstream would not be called.
constexpr db::statement insert_run{"monitor.insert_run", R"(
    insert into monitor.canary_runs (run_id, user_id, course_id, lesson_id)
    select $1, s.user_id, c.course_id, (select m.lesson_id from catalog.v_lesson_media m
        join learning.v_structure l using (course_id, lesson_id)
        where m.course_id = c.course_id and not l.is_removed and coalesce(m.subscription_code, c.default_subscription) is not null
          and not exists (select from accounts.v_boomstream_pause)
          and not exists (select from monitor.canary_runs r where r.course_id = c.course_id and r.component = ''
            and r.closed_at > now() - $3::bigint * interval '1 second')
          and not exists (select from access.v_grants g where g.user_id = s.user_id and g.state <> 'revoked'
            and ((g.has_group_code and g.subscription_code = coalesce(m.subscription_code, c.default_subscription))
              or (g.course_id, g.lesson_id) = (m.course_id, m.lesson_id)))
        order by l.module_position, l.lesson_position, m.part limit 1)
    from accounts.v_emails e join accounts.v_students s using (user_id)
    join learning.v_enrollments n on n.stepik_user_id = s.stepik_user_id and n.left_at is null
    join catalog.v_course_titles c on c.course_id = n.course_id and c.state = 'connected'
    where lower(e.email) = lower($2) and not e.has_duplicate_email
      and not exists (select from monitor.canary_runs r where r.ended_at is null and r.started_at > now() - interval '3 minutes')
    order by (select max(r.started_at) from monitor.canary_runs r where r.course_id = c.course_id) nulls first, c.course_id limit 1
    returning user_id, course_id, lesson_id, (select stepik_user_id from accounts.v_students v where v.user_id = canary_runs.user_id))"};

// Until a course has been swept, no student is enrolled, so the canary does not count as missing.
constexpr db::statement select_canary_missing{"monitor.select_canary_missing", R"(
    select not exists (select from accounts.v_emails e join accounts.v_students s using (user_id)
      join learning.v_enrollments n on n.stepik_user_id = s.stepik_user_id and n.left_at is null
      where lower(e.email) = lower($1) and not e.has_duplicate_email)
    and exists (select from learning.v_course_health where last_good_sweep_at is not null) as is_missing)"};

constexpr db::statement mark_opened{
    "monitor.mark_opened", "update monitor.canary_runs set opened_at = now() where run_id = $1"};

constexpr db::statement mark_closed{"monitor.mark_closed",
    "update monitor.canary_runs set closed_at = now() where run_id = $1 and opened_at is not null and closed_at is null"};

constexpr db::statement mark_ended{"monitor.mark_ended",
    "update monitor.canary_runs set ended_at = now(), component = $2, detail = $3 where run_id = $1"};

// A request that comes too soon is throttled, so it counts with the result of the previous request.
constexpr db::statement select_sync_step{"monitor.select_sync_step", R"(
    select s.*, asked.request_id is not null as is_taken, coalesce(r.is_done, asked.finished_at is not null) as is_done,
      case when r.outcome = 'failed' then coalesce(r.detail, '') else '' end as problem
    from monitor.daemon_liveness('stepik-sync') s left join learning.v_sync_requests asked on asked.request_id = $1
    left join lateral (select b.outcome, b.detail, b.finished_at is not null as is_done from learning.v_sync_requests b
      where b.course_id = asked.course_id and b.stepik_user_id = asked.stepik_user_id and b.outcome is distinct from 'cooldown'
        and (asked.outcome = 'cooldown' or b.request_id = asked.request_id)
      order by b.requested_at desc limit 1) r on true)"};

constexpr db::statement select_unlock_step{"monitor.select_unlock_step", R"(
    select s.*, coalesce(t.state <> 'revoked', false) as is_taken, coalesce(t.state = 'confirmed', false) as is_done,
      '' as problem from monitor.daemon_liveness('boomstream-grant') s
    left join access.v_trials t on t.user_id = $1 and t.course_id = $2 and t.lesson_id = $3)"};

constexpr db::statement select_lock_step{"monitor.select_lock_step", R"(
    select s.*, coalesce(t.state = 'revoked' or t.closing, true) as is_taken, coalesce(t.state = 'revoked', true) as is_done,
      '' as problem from monitor.daemon_liveness('boomstream-grant') s
    left join access.v_trials t on t.user_id = $1 and t.course_id = $2 and t.lesson_id = $3)"};

// boomstream-grant calls Boomstream every minute even when idle.
constexpr db::statement select_boomstream_step{"monitor.select_boomstream_step", R"(
    select s.*, true as is_taken, '' as problem,
      (select coalesce(max(last_ok_at) > now() - interval '65 seconds', true) from access.v_provider_health) as is_done
    from monitor.daemon_liveness('boomstream-grant') s)"};

constexpr db::statement select_last{"monitor.select_last", R"(
    select component, detail, ended_at, extract(epoch from ended_at - started_at)::double precision as seconds
    from monitor.canary_runs where ended_at > now() - interval '1 hour' order by started_at desc limit 1)"};

step_status read_step_status(const pqxx::result& found)
{
    return db::read<step_status>(found[0]);
}

void publish_entitlement_change(db::transaction& tx, const canary_run& run)
{
    events::entitlement_changed event;
    event.user_id = run.user_id;
    event.course_id = run.course_id;
    outbox::add(tx, canary_service, event);
}

} // namespace

std::optional<canary_run> start_canary_run(
    db::transaction& tx, const std::string& email, std::chrono::seconds unlock_interval)
{
    canary_run out;
    out.run_id = base::new_uuid();
    const auto inserted =
        tx.exec(insert_run, out.run_id, email, static_cast<std::int64_t>(unlock_interval.count()));
    if (inserted.empty())
        return std::nullopt;
    out.user_id = db::get<base::uuid>(inserted[0], "user_id");
    out.course_id = db::get<std::int64_t>(inserted[0], "course_id");
    out.lesson_id = db::get_optional<std::int64_t>(inserted[0], "lesson_id");
    events::sync_requested event;
    event.request_id = out.run_id;
    event.course_id = out.course_id;
    event.stepik_user_id = db::get<std::int64_t>(inserted[0], "stepik_user_id");
    event.requested_by = canary_service;
    outbox::add(tx, canary_service, event);
    return out;
}

bool is_canary_missing(db::transaction& tx, const std::string& email)
{
    return db::get<bool>(tx.exec(select_canary_missing, email)[0], "is_missing");
}

void unlock_canary_lesson(db::transaction& tx, const canary_run& run)
{
    tx.exec(mark_opened, run.run_id);
    publish_entitlement_change(tx, run);
}

void lock_canary_lesson(db::transaction& tx, const canary_run& run)
{
    if (tx.exec(mark_closed, run.run_id).affected_rows() > 0)
        publish_entitlement_change(tx, run);
}

void finish_canary_run(
    db::transaction& tx, const canary_run& run, const std::string& component, const std::string& detail)
{
    lock_canary_lesson(tx, run);
    tx.exec(mark_ended, run.run_id, component, detail);
}

step_status sync_step_status(db::transaction& tx, const canary_run& run)
{
    return read_step_status(tx.exec(select_sync_step, run.run_id));
}

step_status unlock_step_status(db::transaction& tx, const canary_run& run)
{
    return read_step_status(tx.exec(select_unlock_step, run.user_id, run.course_id, run.lesson_id));
}

step_status lock_step_status(db::transaction& tx, const canary_run& run)
{
    return read_step_status(tx.exec(select_lock_step, run.user_id, run.course_id, run.lesson_id));
}

step_status boomstream_step_status(db::transaction& tx, const canary_run&)
{
    return read_step_status(tx.exec(select_boomstream_step));
}

std::optional<canary_result> find_last_canary_result(db::transaction& tx)
{
    const auto found = tx.exec(select_last);
    if (found.empty())
        return std::nullopt;
    return canary_result{db::get<std::string>(found[0], "component"),
        db::get<std::string>(found[0], "detail"), db::get<base::time_point>(found[0], "ended_at"),
        db::get<double>(found[0], "seconds")};
}

} // namespace coursegate::monitor
