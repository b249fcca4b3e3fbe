#include "storage/tasks.hpp"

#include "storage/lease_completion.hpp"
#include "storage/packages.hpp"
#include "storage/task_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::fulfilment {

BOOST_DESCRIBE_STRUCT(task, (),
    (task_id, number, package_id, course_id, title, category, user_id, address, comment, file,
        failed_attempt_count, created_at, available_at, due_at, ended_at, token, worker_id, worker,
        leased_until, is_started, lesson_id, lesson_title, reply_to))
BOOST_DESCRIBE_STRUCT(past_lease, (), (worker, leased_at, ended_at, outcome, result))

namespace {

using site::error_kind;
using site::request_error;

constexpr db::statement select_of_buyer{"fulfilment.select_of_buyer", R"(
    select * from fulfilment.task_rows left join fulfilment.task_topics using (task_id)
    where user_id = $1 and ($2::uuid is null or package_id = $2) and ($3::bigint is null or number < $3)
    order by number desc limit $4)"};

constexpr db::statement select_task{"fulfilment.select_task",
    "select * from fulfilment.task_rows left join fulfilment.task_topics using (task_id) where task_id = $1"};

constexpr db::statement select_tasks{"fulfilment.select_tasks", R"(
    select * from fulfilment.task_rows left join fulfilment.task_topics using (task_id)
    where ($1::bigint[] is null or course_id = any ($1)) and ($2::uuid is null or package_id = $2)
      and ($3::bigint is null or course_id = $3) and ($4::text is null or state = $4)
      and ($5::uuid is null or worker_id = $5) and ($6::uuid is null or user_id = $6)
      and (not $7 or (state in ('waiting', 'leased') and due_at < now())) and ($8::bigint is null or number < $8)
    order by number desc limit $9)",
    db::keep_custom_plan};

constexpr db::statement select_past_leases{"fulfilment.select_past_leases", R"(
    select coalesce(w.name, '') as worker, l.leased_at, l.ended_at, l.outcome, l.result
    from fulfilment.lease_results l left join fulfilment.workers w using (worker_id) where l.task_id = $1 order by l.token)"};

constexpr db::statement select_file{
    "fulfilment.select_file", "select name, content from fulfilment.files where task_id = $1"};

constexpr db::statement delete_old_files{"fulfilment.delete_old_files", R"(
    delete from fulfilment.files f using fulfilment.tasks t
    where t.task_id = f.task_id and (t.state = 'cancelled' or t.ended_at < now() - interval '90 days'))"};

constexpr db::statement update_requeued{"fulfilment.update_requeued",
    "update fulfilment.tasks set state = 'waiting', failed_attempt_count = 0, available_at = now(), ended_at = null where task_id = $1"};

// A task can be requeued any number of times, so only its last reasons are kept.
constexpr db::statement clear_early_reasons{"fulfilment.clear_early_reasons", R"(
    update fulfilment.lease_results set result = '' where token in (
      select token from fulfilment.lease_results where task_id = $1 and result <> '' order by token desc offset 20))"};

constexpr db::statement select_open_of_buyer{"fulfilment.select_open_of_buyer",
    "select task_id from fulfilment.tasks where user_id = $1 and state in ('waiting', 'leased', 'failed')"};

// A buyer who has another purchase of the package keeps the task.
constexpr db::statement select_refunded{"fulfilment.select_refunded", R"(
    select t.task_id from fulfilment.tasks t
    join billing.v_goods_sales s on s.order_id = t.order_id and s.item_id = t.package_id
    where t.state = 'waiting' and s.state = 'refunded' and not exists (select from billing.v_bought_goods b
      where b.user_id = t.user_id and b.item_id = t.package_id and b.since <= now() and coalesce(b.until > now(), true))
    order by t.task_id)"};

constexpr db::statement select_email{
    "fulfilment.select_email", "select email from accounts.v_emails where user_id = $1"};

// Erases the content of the user's tasks, and gives them the random owner $2, so that statistics stay.
constexpr db::statement clear_task_texts{"fulfilment.clear_task_texts", R"(
    with left_behind as (
      update fulfilment.tasks set user_id = $2, address = '', comment = '', fields = '{}', external_id = null
      where user_id = $1 returning task_id),
    files as (delete from fulfilment.files where task_id in (select task_id from left_behind))
    update fulfilment.lease_results set result = '' where result <> '' and task_id in (select task_id from left_behind))"};

constexpr db::statement delete_days{
    "fulfilment.delete_days", "delete from fulfilment.quota_days where user_id = $1"};

constexpr db::statement anonymize_worker{"fulfilment.anonymize_worker",
    "update fulfilment.workers set user_id = null, name = '' where user_id = $1"};

constexpr db::statement update_tasks_owner{
    "fulfilment.update_tasks_owner", "update fulfilment.tasks set user_id = $2 where user_id = $1"};

constexpr db::statement update_days_owner{"fulfilment.update_days_owner", R"(
    with gone as (delete from fulfilment.quota_days where user_id = $1 returning package_id, day, ends_at)
    insert into fulfilment.quota_days (user_id, package_id, day, ends_at) select $2, package_id, day, ends_at from gone
    on conflict (user_id, package_id) do update set day = greatest(quota_days.day, excluded.day),
      ends_at = greatest(quota_days.ends_at, excluded.ends_at))"};

constexpr db::statement update_worker_owner{
    "fulfilment.update_worker_owner", "update fulfilment.workers set user_id = $2 where user_id = $1"};

request_error task_not_found()
{
    return request_error(error_kind::not_found, site::slug::not_found, "Task not found.", "task_id");
}

// Returns the task if the staff member may change it, else throws `request_error`.
task load_editable_task(db::transaction& tx, const site::staff_rights& rights, const base::uuid& task_id)
{
    auto out = load_visible_task(tx, rights, task_id);
    site::require_can_edit(rights, out.course_id);
    return out;
}

std::vector<task> read_tasks(const pqxx::result& rows)
{
    std::vector<task> out;
    for (const auto& r : rows)
        out.push_back(read_task(r));
    return out;
}

} // namespace

task read_task(const pqxx::row& row)
{
    auto out = db::read<task>(row);
    if (const auto fields = db::get<std::string>(row, "fields"); fields != "{}")
        out.fields = nlohmann::json::parse(fields).get<std::map<std::string, std::string>>();
    out.state = db::get<task_state>(row, "state");
    out.result = db::get<std::string>(row, "result");
    return out;
}

std::string task_audit_target(std::int64_t course_id, std::int64_t number)
{
    return "course/" + std::to_string(course_id) + "/task/" + std::to_string(number);
}

std::vector<task> list_buyer_tasks(db::transaction& tx, const base::uuid& user_id, int limit,
    std::optional<base::uuid> package_id, std::optional<std::int64_t> before)
{
    return read_tasks(tx.exec(select_of_buyer, user_id, package_id, before, limit));
}

std::optional<task> find_own_task(db::transaction& tx, const base::uuid& user_id, const base::uuid& task_id)
{
    const auto found = tx.exec(select_task, task_id);
    if (found.empty() || db::get<base::uuid>(found[0], "user_id") != user_id)
        return std::nullopt;
    return read_task(found[0]);
}

void cancel_own_task(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& task_id)
{
    if (!find_own_task(tx, user_id, task_id))
        throw task_not_found();
    if (!cancel_queued_task(tx, by, task_id))
        throw request_error(
            error_kind::conflict, slug::task_state, "This task is already assigned or has ended.", "task_id");
}

std::vector<task> list_tasks(
    db::transaction& tx, const site::staff_rights& rights, const task_filter& filter, int limit)
{
    return read_tasks(tx.exec(select_tasks, rights.viewable_courses(), filter.package_id, filter.course_id,
        filter.state, filter.worker_id, filter.user_id, filter.only_late, filter.before, limit));
}

task load_visible_task(db::transaction& tx, const site::staff_rights& rights, const base::uuid& task_id)
{
    const auto found = tx.exec(select_task, task_id);
    if (found.empty() || !rights.can_view(db::get<std::int64_t>(found[0], "course_id")))
        throw task_not_found();
    return read_task(found[0]);
}

std::vector<past_lease> past_leases(db::transaction& tx, const base::uuid& task_id)
{
    return db::read_all<past_lease>(tx.exec(select_past_leases, task_id));
}

void requeue_task(
    db::transaction& tx, const site::actor& by, const site::staff_rights& rights, const base::uuid& task_id)
{
    load_editable_task(tx, rights, task_id);
    const auto locked = lock_task(tx, task_id).value();
    if (!next_state(locked.state, task_trigger::requeued))
        throw request_error(error_kind::conflict, slug::task_state,
            "Only a failed task can be returned to the queue.", "task_id");
    tx.exec(update_requeued, task_id);
    tx.exec(clear_early_reasons, task_id);
    wake_workers(tx);
    site::write_audit(tx, service, by, "task.requeue", task_audit_target(locked.course_id, locked.number),
        {{"state", base::name_of(locked.state)}}, {{"state", base::name_of(task_state::waiting)}});
}

void cancel_task(db::transaction& tx, const site::actor& by, const site::staff_rights& rights,
    const base::uuid& task_id, const std::string& reason)
{
    load_editable_task(tx, rights, task_id);
    if (reason.empty())
        throw request_error(error_kind::invalid, site::slug::missing_field,
            "Enter a reason. The buyer will see it.", "reason");
    if (!try_cancel_task(tx, by, task_id, reason))
        throw request_error(error_kind::conflict, slug::task_state, "This task has ended.", "task_id");
}

void cancel_refunded_tasks(db::transaction& tx)
{
    site::actor by;
    by.principal = service;
    for (const auto& r : tx.exec(select_refunded))
        cancel_queued_task(tx, by, db::get<base::uuid>(r, "task_id"));
}

std::optional<task_file> find_task_file(db::transaction& tx, const base::uuid& task_id)
{
    const auto found = tx.exec(select_file, task_id);
    if (found.empty())
        return std::nullopt;
    return task_file{db::get<std::string>(found[0], "name"), db::get_bytes(found[0], "content")};
}

void purge_old_files(db::transaction& tx)
{
    tx.exec(delete_old_files);
}

std::string email_of(db::transaction& tx, const base::uuid& user_id)
{
    const auto found = tx.exec(select_email, user_id);
    return found.empty() ? std::string() : db::get<std::string>(found[0], "email");
}

void merge_account_data(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(update_days_owner, from, to);
    tx.exec(update_tasks_owner, from, to);
    tx.exec(update_worker_owner, from, to);
}

void anonymize_user_tasks(db::transaction& tx, const base::uuid& user_id)
{
    site::actor by;
    by.principal = "user/" + base::to_string(user_id);
    for (const auto& r : tx.exec(select_open_of_buyer, user_id))
        try_cancel_task(tx, by, db::get<base::uuid>(r, "task_id"), "");
    tx.exec(clear_task_texts, user_id, base::new_uuid());
    tx.exec(delete_days, user_id);
    tx.exec(anonymize_worker, user_id);
}

} // namespace coursegate::fulfilment
