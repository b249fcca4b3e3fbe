#include "handlers/certificates/certificate_worker.hpp"

#include "storage/certificates/issuance_queue.hpp"
#include "storage/certificates/templates.hpp"

#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <chrono>

namespace coursegate::rewards {
namespace {

constexpr std::chrono::microseconds max_poll_interval = std::chrono::seconds(10); // in case a NOTIFY is lost
constexpr std::chrono::microseconds min_poll_interval = std::chrono::milliseconds(500);

void enqueue_for_event(db::transaction& tx, const events::lesson_passed& event)
{
    enqueue_lesson_pass(tx, event.course_id, event.stepik_user_id, event.backfill);
}

void enqueue_for_event(db::transaction& tx, const events::course_structure_synced& event)
{
    enqueue_course_candidates(tx, event.course_id);
}

void enqueue_for_event(db::transaction& tx, const events::entitlement_changed& event)
{
    enqueue_user_for_issuance(tx, event.user_id);
}

template <class Event>
struct eligibility_event_handler
{
    db::pool& db;

    async::task<events::verdict> operator()(const Event& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { enqueue_for_event(tx, event); });
        co_return events::verdict::ack();
    }
};

template <class Event>
void subscribe_eligibility_event(runtime::slice_daemon& daemon)
{
    daemon.subscriptions().on<Event>("rewards.certificates",
        "rewards.certificates.on_" + std::string(Event::type),
        eligibility_event_handler<Event>{daemon.database()});
}

// Returns how long to sleep.
async::task<std::chrono::microseconds> drain_issuance_queue(const context& ctx)
{
    co_return co_await ctx.db.transact([&](db::transaction& tx) {
        if (process_issuance_batch(tx, make_signing_context(ctx)) > 0)
            return std::chrono::microseconds(0);
        return std::clamp(
            -issuance_queue_lag(tx).value_or(-max_poll_interval), min_poll_interval, max_poll_interval);
    });
}

async::task<void> enqueue_all_templates(db::pool& db)
{
    const auto templates = co_await db.transact(list_templates);
    for (const auto& definition : templates) {
        co_await db.transact(
            [&](db::transaction& tx) { enqueue_template_candidates(tx, definition.template_id); });
    }
}

// Runs on its own timer, so that the metric keeps growing while the worker is stuck.
async::task<void> update_queue_lag_metric(db::pool& db)
{
    const auto lag = co_await db.read_once(issuance_queue_lag);
    const std::chrono::duration<double> seconds = lag.value_or(std::chrono::microseconds(0));
    metrics::get_gauge("coursegate_certificates_due_seconds", "Age of the oldest pending certificate")
        .set(std::max(0.0, seconds.count()));
}

} // namespace

certificate_worker::certificate_worker(runtime::slice_daemon& daemon, const context& ctx)
    : loop(daemon.executor(), "certificates", [&ctx] { return drain_issuance_queue(ctx); }),
      listener(daemon.executor(), daemon.configuration().database)
{
    listener.on_notification(std::string(issuance_channel), loop.waker());
    subscribe_eligibility_event<events::lesson_passed>(daemon);
    subscribe_eligibility_event<events::course_structure_synced>(daemon);
    subscribe_eligibility_event<events::entitlement_changed>(daemon);
    daemon.run_periodically(
        std::chrono::hours(1), "certificate-sweep", [&ctx] { return enqueue_all_templates(ctx.db); });
    daemon.run_periodically(
        std::chrono::seconds(30), "certificates-due", [&ctx] { return update_queue_lag_metric(ctx.db); });
}

} // namespace coursegate::rewards
