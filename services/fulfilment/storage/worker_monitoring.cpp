#include "storage/worker_monitoring.hpp"

#include "domain/url_paths.hpp"
#include "storage/packages.hpp"
#include "storage/task_leases.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::fulfilment {

namespace {

using texts::msg;

constexpr db::statement select_worker_stats{"fulfilment.select_worker_stats", R"(
    with active_leases as (
      select t.worker_id, count(*)::int as n from fulfilment.tasks t join fulfilment.packages p using (package_id)
      where t.state = 'leased' and ($1::bigint[] is null or p.course_id = any ($1)) group by 1),
    ended_leases as (
      select l.worker_id, count(*)::int as n, count(*) filter (where outcome = 'done')::int as done,
        count(*) filter (where outcome in ('failed', 'expired'))::int as failed,
        percentile_disc(0.95) within group (order by l.ended_at - l.leased_at) filter (where outcome = 'done') as p95
      from fulfilment.lease_results l join fulfilment.tasks t using (task_id) join fulfilment.packages p using (package_id)
      where l.worker_id is not null and l.ended_at >= $2 and ($1::bigint[] is null or p.course_id = any ($1)) group by 1)
    select w.worker_id, w.name, w.last_seen_at, w.unresponsive_since, coalesce(active_leases.n, 0) as active_leases,
      coalesce(active_leases.n, 0) + coalesce(ended_leases.n, 0) as leased, coalesce(done, 0) as done, coalesce(failed, 0) as failed,
      trunc(extract(epoch from p95) * 1000)::bigint as p95
    from fulfilment.workers w left join active_leases using (worker_id) left join ended_leases using (worker_id)
    where active_leases.n is not null or ended_leases.n is not null order by leased desc, w.worker_id)"};

// A row that another transaction writes just now is skipped: that transaction has seen the worker, too.
constexpr db::statement upsert_worker{"fulfilment.upsert_worker", R"(
    with updated as (
      update fulfilment.workers set last_seen_at = now(), unresponsive_since = null, user_id = coalesce($2, user_id),
        name = coalesce(nullif($3, ''), name)
      where worker_id = (select worker_id from fulfilment.workers where worker_id = $1
        and (last_seen_at < now() - interval '1 second' or unresponsive_since is not null or $3 not in ('', name))
        for no key update skip locked))
    insert into fulfilment.workers (worker_id, user_id, name) select $1, $2, $3
    where not exists (select from fulfilment.workers where worker_id = $1) on conflict do nothing)"};

constexpr db::statement mark_unresponsive{"fulfilment.mark_unresponsive", R"(
    update fulfilment.workers w set unresponsive_since = last_seen_at
    where unresponsive_since is null and exists (
      select from fulfilment.lease_results l join fulfilment.tasks t using (task_id) join fulfilment.packages p using (package_id)
      where l.worker_id = w.worker_id and l.ended_at > w.last_seen_at and l.outcome = 'expired'
        and w.last_seen_at < now() - 2 * make_interval(secs => p.lease_seconds))
    returning user_id, worker_id, name, last_seen_at)"};

constexpr db::statement select_alert_recipients{"fulfilment.select_alert_recipients", R"(
    select distinct on (r.user_id) r.user_id, p.course_id
    from fulfilment.lease_results l join fulfilment.tasks t using (task_id) join fulfilment.packages p using (package_id)
    cross join fulfilment.reviewers_of(p.course_id) r
    where l.worker_id = $1 and l.ended_at > $2 and l.outcome = 'expired' order by r.user_id, p.course_id)"};

// Claims a reminder for each course whose oldest task has waited ten minutes, so that only one instance sends it. The
// next one is due a day later, or once all tasks that were waiting at the last reminder are gone.
constexpr db::statement claim_review_reminders{"fulfilment.claim_review_reminders", R"(
    with waiting as (
      select p.course_id, count(*)::int as n, min(t.created_at) as since
      from fulfilment.tasks t join fulfilment.packages p using (package_id)
      where t.state = 'waiting' group by p.course_id having min(t.created_at) < now() - interval '10 minutes'),
    claimed as (
      insert into fulfilment.backlog_notifications as last (course_id, notified_at) select course_id, now() from waiting order by 1
      on conflict (course_id) do update set notified_at = now()
      where last.notified_at < now() - interval '1 day'
        or last.notified_at < (select since from waiting where course_id = last.course_id)
      returning course_id, notified_at)
    select c.user_id, course_id, notified_at, n, coalesce(h.title, '') as title
    from claimed join waiting using (course_id) left join catalog.v_course_titles h using (course_id)
    cross join fulfilment.reviewers_of(course_id) c)"};

constexpr db::statement count_unresponsive{"fulfilment.count_unresponsive",
    "select count(*)::int as n from fulfilment.workers where unresponsive_since is not null"};

} // namespace

std::vector<worker_stats> list_worker_stats(
    db::transaction& tx, const site::staff_rights& rights, base::time_point since)
{
    std::vector<worker_stats> out;
    for (const auto& r : tx.exec(select_worker_stats, rights.viewable_courses(), since)) {
        auto& s = out.emplace_back(db::read<worker_stats>(r));
        if (const auto ms = db::get_optional<std::int64_t>(r, "p95"))
            s.p95 = std::chrono::milliseconds(*ms);
    }
    return out;
}

void record_worker_seen(db::transaction& tx, const worker& worker)
{
    tx.exec_deferred(upsert_worker, worker.worker_id, worker.user_id, worker.name);
}

int flag_unresponsive_workers(db::transaction& tx)
{
    for (const auto& silent_worker : tx.exec(mark_unresponsive)) {
        const auto id = db::get<base::uuid>(silent_worker, "worker_id");
        const auto last_seen = db::get<base::time_point>(silent_worker, "last_seen_at");
        auto name = db::get<std::string>(silent_worker, "name");
        if (name.empty())
            name = base::to_string(id).substr(0, 8);
        for (const auto& row : tx.exec(select_alert_recipients, id, last_seen)) {
            events::notification_requested notification(events::sender::school(),
                db::get<base::uuid>(row, "user_id"),
                "worker/" + base::to_string(id) + "/silent/" + base::to_iso8601(last_seen),
                msg("Reviewer not responding: {worker}"),
                msg("Last seen {when}. Their submissions are now available to other reviewers."),
                {{"worker", name}});
            notification.about_user_id = db::get_optional<base::uuid>(silent_worker, "user_id");
            notification.times = {{"when", last_seen}};
            notification.set_link(path_of_tasks(), msg("View submissions"));
            notification.course_id = db::get<std::int64_t>(row, "course_id");
            outbox::add(tx, service, notification);
        }
    }
    return db::get<int>(tx.exec(count_unresponsive)[0], "n");
}

void notify_pending_reviews(db::transaction& tx)
{
    for (const auto& row : tx.exec(claim_review_reminders)) {
        const auto course_id = db::get<std::int64_t>(row, "course_id");
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"),
            "work/" + std::to_string(course_id) + "/" +
                base::to_iso8601(db::get<base::time_point>(row, "notified_at")),
            msg("Homework is awaiting review"), msg("“{course}”: {n} awaiting review"),
            {{"course", db::get<std::string>(row, "title")}, {"n", std::to_string(db::get<int>(row, "n"))}});
        notification.set_link(path_of_tasks(), msg("View submissions"));
        notification.course_id = course_id;
        outbox::add(tx, service, notification);
    }
}

} // namespace coursegate::fulfilment
