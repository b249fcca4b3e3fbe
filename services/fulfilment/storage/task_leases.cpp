#include "storage/task_leases.hpp"

#include "storage/lease_completion.hpp"
#include "storage/packages.hpp"
#include "storage/task_rows.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

constexpr db::statement select_packages_with_work{"fulfilment.select_packages_with_work", R"(
    select p.package_id from fulfilment.packages p
    cross join lateral (select available_at from fulfilment.tasks t
      where t.package_id = p.package_id and t.state = 'waiting' and t.available_at <= now() and ($4::uuid is null or t.task_id = $4)
      order by available_at limit 1) oldest
    where ($1::bigint[] is null or p.course_id = any ($1)) and ($2::uuid is null or p.package_id = $2)
      and ($3 = '' or p.category = $3)
    order by oldest.available_at)"};

constexpr db::statement claim_tasks{"fulfilment.claim_tasks", R"(
    with free as (
      select task_id from fulfilment.tasks
      where package_id = $1 and state = 'waiting' and available_at <= now() and ($5::uuid is null or task_id = $5)
      order by available_at limit $2 for no key update skip locked),
    t as (
      update fulfilment.tasks t set state = 'leased', token = nextval('fulfilment.lease_tokens'), leased_at = now(),
        leased_until = now() + make_interval(secs => (select lease_seconds from fulfilment.packages where package_id = $1)),
        worker_id = $3, is_started = $4
      where t.task_id = any (array(select task_id from free)) returning t.*)
    select t.*, p.course_id, p.title, p.category, coalesce(f.name, '') as file, '' as result,
      coalesce(w.name, '') as worker, o.lesson_id, o.lesson_title, o.reply_to
    from t join fulfilment.packages p using (package_id) left join fulfilment.files f using (task_id)
    left join fulfilment.task_topics o using (task_id)
    left join fulfilment.workers w on w.worker_id = t.worker_id
    order by t.available_at, t.number)"};

constexpr db::statement select_next_retry_time{"fulfilment.select_next_retry_time", R"(
    select min(next.available_at) as at from fulfilment.packages p
    cross join lateral (select available_at from fulfilment.tasks t
      where t.package_id = p.package_id and t.state = 'waiting' and t.available_at > now() order by available_at limit 1) next)"};

constexpr db::statement extend_lease{"fulfilment.extend_lease", R"(
    update fulfilment.tasks t set leased_until = now() + make_interval(secs => p.lease_seconds), is_started = true
    from fulfilment.packages p where t.task_id = $1 and p.package_id = t.package_id returning t.leased_until as at)"};

// Revives an expired lease for a late result, by deleting the record of its expiry.
constexpr db::statement resume_lease{"fulfilment.resume_lease", R"(
    with ran_out as (delete from fulfilment.lease_results
      where token = $1 and task_id = $2 and worker_id = $3 and outcome = 'expired' returning task_id)
    update fulfilment.tasks set state = 'leased', ended_at = null where task_id = (select task_id from ran_out))"};

// Returns a row if the lease has already ended with exactly this report.
constexpr db::statement select_identical_report{"fulfilment.select_identical_report", R"(
    select from fulfilment.lease_results where token = $1 and task_id = $2 and worker_id = $3 and outcome = $4 and result = $5)"};

constexpr db::statement select_expired{"fulfilment.select_expired", R"(
    select task_id from fulfilment.tasks where state = 'leased' and leased_until <= now()
    order by leased_until limit $1 for no key update skip locked)"};

constexpr db::statement select_next_expiry{"fulfilment.select_next_expiry",
    "select min(leased_until) as at from fulfilment.tasks where state = 'leased'"};

lease_outcome lease_outcome_of(report_kind kind)
{
    return kind == report_kind::done ? lease_outcome::done : lease_outcome::failed;
}

task_trigger trigger_for_report(const lease_report& report, const locked_task& task)
{
    switch (report.kind) {
    case report_kind::extended:
        return task_trigger::extended;
    case report_kind::done:
        return task_trigger::done;
    case report_kind::failed:
        return trigger_on_failure(task);
    case report_kind::failed_permanently:
        break;
    }
    return task_trigger::abandoned;
}

bool can_access_task(const lease_report& report, const locked_task& task)
{
    return !report.courses ||
           std::find(report.courses->begin(), report.courses->end(), task.course_id) != report.courses->end();
}

bool reporter_holds_lease(const lease_report& report, const locked_task& task)
{
    return task.state == task_state::leased && task.token == report.token &&
           task.worker_id == report.worker_id;
}

// A result is accepted after its lease has expired, as long as no later lease exists. The task's row is
// locked, so either this result or a later lease wins, never both.
void resume_for_late_result(db::transaction& tx, const lease_report& report, locked_task& task)
{
    const auto resumed = next_state(task.state, task_trigger::resumed);
    if (report.kind == report_kind::done && resumed && task.token == report.token &&
        tx.exec(resume_lease, report.token, report.task_id, report.worker_id).affected_rows() > 0)
        task.state = *resumed;
}

// A report that finds no lease either repeats the report that ended the lease, or is rejected.
report_outcome handle_late_report(db::transaction& tx, const lease_report& report, const locked_task& task)
{
    if (report.kind != report_kind::extended &&
        !tx.exec(select_identical_report, report.token, report.task_id, report.worker_id,
               lease_outcome_of(report.kind), report.message)
            .empty())
        return report_outcome::repeated;
    site::write_audit(tx, service, report.by, "task.reject_result",
        task_audit_target(task.course_id, task.number),
        {{"state", base::name_of(task.state)}, {"token", task.token}},
        {{"result", base::name_of(lease_outcome_of(report.kind))}, {"token", report.token}});
    return has_ended(task.state) ? report_outcome::ended : report_outcome::lost;
}

std::optional<base::time_point> read_time(const pqxx::result& rows)
{
    return db::get_optional<base::time_point>(rows[0], "at");
}

} // namespace

const db::due_condition lease_or_retry_is_ending{std::chrono::seconds(3), R"(
    (select min(leased_until) from fulfilment.tasks where state = 'leased') <= now() + interval '3 seconds'
    or exists (select from fulfilment.packages p where (select min(available_at) from fulfilment.tasks t
      where t.package_id = p.package_id and t.state = 'waiting' and t.available_at > now() - interval '6 seconds')
        <= now() + interval '3 seconds'))"};

worker worker_of(const site::visitor& viewer, const std::string& name)
{
    worker out;
    out.worker_id = viewer.api_key_id.value_or(viewer.user_id);
    if (!viewer.user_id.is_nil())
        out.user_id = viewer.user_id;
    out.name = name;
    if (name.empty() && !viewer.api_key_id) // a person goes by their own name, a program by the name it sends
        out.name = viewer.first_name + (viewer.last_name.empty() ? "" : " " + viewer.last_name);
    if (out.name.empty())
        out.name = viewer.program;
    return out;
}

std::vector<task> lease_tasks(db::transaction& tx, const lease_filter& filter, const lease_request& params)
{
    std::vector<task> out;
    for (const auto& candidate : tx.exec(
             select_packages_with_work, filter.courses, filter.package_id, filter.category, filter.task_id))
    {
        const auto capacity = params.max_tasks - std::ssize(out);
        if (capacity <= 0)
            break;
        for (const auto& r : tx.exec(claim_tasks, db::get<base::uuid>(candidate, "package_id"), capacity,
                 params.assignee.worker_id, params.is_started, filter.task_id))
            out.push_back(read_task(r));
    }
    record_worker_seen(tx, params.assignee);
    return out;
}

std::optional<base::time_point> next_retry_time(db::transaction& tx)
{
    return read_time(tx.exec(select_next_retry_time));
}

report_result apply_worker_report(db::transaction& tx, const lease_report& report)
{
    auto task = lock_task(tx, report.task_id);
    if (!task || !can_access_task(report, *task))
        return {};
    resume_for_late_result(tx, report, *task);
    if (!reporter_holds_lease(report, *task))
        return {handle_late_report(tx, report, *task), task->state};
    const auto trigger = trigger_for_report(report, *task);
    report_result out{report_outcome::accepted, next_state(task->state, trigger).value()};
    if (trigger == task_trigger::extended)
        out.leased_until = read_time(tx.exec(extend_lease, report.task_id));
    else
        end_lease(tx, *task, {trigger, lease_outcome_of(report.kind), report.message, report.by});
    record_worker_seen(tx, {.worker_id = report.worker_id, .name = ""});
    return out;
}

int reclaim_expired_leases(db::transaction& tx, int limit)
{
    site::actor by;
    by.principal = service;
    const auto expired = tx.exec(select_expired, limit);
    for (const auto& r : expired) {
        const auto t = lock_task(tx, db::get<base::uuid>(r, "task_id")).value();
        end_lease(tx, t, {trigger_on_expiry(t), lease_outcome::expired, "", by});
    }
    return static_cast<int>(expired.size());
}

std::optional<base::time_point> next_lease_expiry(db::transaction& tx)
{
    return read_time(tx.exec(select_next_expiry));
}

} // namespace coursegate::fulfilment
