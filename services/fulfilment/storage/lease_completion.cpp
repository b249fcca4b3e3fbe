#include "storage/lease_completion.hpp"

#include "domain/multiline_text.hpp"
#include "domain/url_paths.hpp"
#include "events/task_completed.hpp"
#include "storage/packages.hpp"
#include "storage/task_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::fulfilment {

BOOST_DESCRIBE_STRUCT(locked_task, (),
    (task_id, number, package_id, course_id, title, user_id, failed_attempt_count, max_attempts,
        retry_seconds, token, worker_id, is_started))

namespace {

using texts::msg;

constexpr std::size_t max_quote_length = 300; // characters of a result that a notification repeats

constexpr db::statement select_task_for_update{"fulfilment.select_task_for_update", R"(
    select t.task_id, t.number, t.package_id, p.course_id, p.title, t.user_id, t.state, t.failed_attempt_count, p.max_attempts, p.retry_seconds,
      t.token, t.worker_id, t.is_started
    from fulfilment.tasks t join fulfilment.packages p using (package_id)
    where t.task_id = $1 for no key update of t)"};

// A task that is cancelled without a lease ($7 is false) still gets a token, because the reason is stored
// under the token.
constexpr db::statement write_lease_end{"fulfilment.write_lease_end", R"(
    with changed as (
      update fulfilment.tasks set state = $2, failed_attempt_count = $3, available_at = now() + make_interval(secs => $4),
        ended_at = case when $2 <> 'waiting' then now() end, is_started = false,
        token = case when $7 then token else nextval('fulfilment.lease_tokens') end
      where task_id = $1 returning token, worker_id, leased_at)
    insert into fulfilment.lease_results (token, task_id, worker_id, leased_at, ended_at, outcome, result)
    select token, $1, case when $7 then worker_id end, case when $7 then leased_at else now() end, now(), $5, $6
    from changed)"};

constexpr db::statement update_result{"fulfilment.update_result",
    "update fulfilment.lease_results set result = $2 where task_id = $1 and outcome = 'done' and result <> $2"};

constexpr db::statement delete_cancelled_file{
    "fulfilment.delete_cancelled_file", "delete from fulfilment.files where task_id = $1"};

events::notification_requested task_notification(const locked_task& task, const lease_end& ending,
    const std::string& key_suffix, std::string_view heading, std::string_view text, const char* placeholder)
{
    events::notification_requested out(events::sender::reply(), task.user_id,
        "task/" + base::to_string(task.task_id) + "/" + key_suffix, heading, text, {{"title", task.title}});
    out.topic = "homework";
    if (!ending.message.empty())
        out.values.emplace(
            placeholder, truncate_text(site::markdown_to_text(ending.message), max_quote_length));
    out.set_link(path_of_own_task(task.task_id), msg("View"));
    out.course_id = task.course_id;
    return out;
}

std::vector<events::envelope> lease_end_events(
    const locked_task& task, const lease_end& ending, task_state new_state)
{
    std::vector<events::envelope> envelopes;
    const auto cause = site::cause_of(ending.by);
    if (new_state == task_state::done) {
        task_completed event;
        event.task_id = task.task_id;
        event.number = task.number;
        event.package_id = task.package_id;
        event.title = task.title;
        event.user_id = task.user_id;
        event.course_id = task.course_id;
        if (!ending.message.empty())
            event.result = ending.message;
        envelopes.push_back(events::wrap(service, event, cause));
        const auto text = ending.message.empty() ? msg("Open your submission to read the feedback.")
                                                 : msg("Feedback: {answer}");
        envelopes.push_back(events::wrap(service,
            task_notification(task, ending, "done", msg("“{title}”: review complete"), text, "answer"),
            cause));
    }
    else if (new_state == task_state::failed)
        envelopes.push_back(events::wrap(service,
            task_notification(task, ending, "failed/" + std::to_string(task.token),
                msg("“{title}”: review delayed"),
                ending.message.empty() ? msg("The course author will look into it.")
                                       : msg("The course author will look into it. Reason: {reason}"),
                "reason"),
            cause));
    else if (new_state == task_state::cancelled && !ending.message.empty())
        envelopes.push_back(events::wrap(service,
            task_notification(task, ending, "cancelled", msg("“{title}”: submission cancelled"),
                msg("Reason: {reason}. This submission does not count toward your daily limit."), "reason"),
            cause));
    return envelopes;
}

} // namespace

std::optional<locked_task> lock_task(db::transaction& tx, const base::uuid& task_id)
{
    const auto found = tx.exec(select_task_for_update, task_id);
    if (found.empty())
        return std::nullopt;
    const auto r = found[0];
    auto t = db::read<locked_task>(r);
    t.state = db::get<task_state>(r, "state");
    return t;
}

task_trigger trigger_on_failure(const locked_task& task)
{
    return task.failed_attempt_count + 1 < task.max_attempts ? task_trigger::attempt_failed
                                                             : task_trigger::abandoned;
}

task_trigger trigger_on_expiry(const locked_task& task)
{
    return task.is_started ? trigger_on_failure(task) : task_trigger::attempt_failed;
}

void end_lease(db::transaction& tx, const locked_task& task, const lease_end& ending)
{
    const auto new_state = next_state(task.state, ending.trigger).value();
    const bool counts_as_attempt = ending.outcome == lease_outcome::failed ||
                                   (ending.outcome == lease_outcome::expired && task.is_started);
    const auto failed_attempt_count = task.failed_attempt_count + (counts_as_attempt ? 1 : 0);
    const bool has_retry_delay = new_state == task_state::waiting && ending.outcome == lease_outcome::failed;
    const auto delay_seconds =
        has_retry_delay
            ? retry_delay_after(failed_attempt_count, std::chrono::seconds(task.retry_seconds)).count()
            : 0;
    tx.exec_deferred(write_lease_end, task.task_id, new_state, failed_attempt_count, delay_seconds,
        ending.outcome, ending.message, task.state == task_state::leased);
    if (new_state == task_state::cancelled)
        tx.exec_deferred(delete_cancelled_file, task.task_id);
    outbox::add_envelopes(tx, lease_end_events(task, ending, new_state));
    if (new_state == task_state::waiting)
        wake_workers(tx);
}

bool try_cancel_task(
    db::transaction& tx, const site::actor& by, const base::uuid& task_id, const std::string& reason)
{
    const auto task = lock_task(tx, task_id);
    if (!task || !next_state(task->state, task_trigger::cancelled))
        return false;
    end_lease(tx, *task, {task_trigger::cancelled, lease_outcome::cancelled, reason, by});
    site::write_audit(tx, service, by, "task.cancel", task_audit_target(task->course_id, task->number),
        {{"state", base::name_of(task->state)}}, {{"state", base::name_of(task_state::cancelled)}});
    return true;
}

bool cancel_queued_task(db::transaction& tx, const site::actor& by, const base::uuid& task_id)
{
    const auto t = lock_task(tx, task_id);
    return t && t->state == task_state::waiting && try_cancel_task(tx, by, task_id, "");
}

bool try_correct_result(
    db::transaction& tx, const site::actor& by, const base::uuid& task_id, const std::string& result)
{
    const auto locked = lock_task(tx, task_id);
    if (!locked || locked->state != task_state::done)
        return false;
    if (tx.exec(update_result, task_id, result).affected_rows() == 0)
        return true;
    outbox::add(tx, service,
        task_notification(*locked, {task_trigger::done, lease_outcome::done, result, by},
            "corrected/" + base::to_string(base::new_uuid()), msg("“{title}”: feedback updated"),
            msg("Feedback: {answer}"), "answer"),
        site::cause_of(by));
    site::write_audit(tx, service, by, "task.correct", task_audit_target(locked->course_id, locked->number),
        nullptr, nullptr);
    return true;
}

void wake_workers(db::transaction& tx)
{
    tx.notify(work_channel);
}

} // namespace coursegate::fulfilment
