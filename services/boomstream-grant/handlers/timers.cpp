#include "handlers/timers.hpp"

#include "coursegate/metrics/metrics.hpp"
#include "storage/audits/audits.hpp"
#include "storage/calls/rejected_calls.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/requests/buyer_requests.hpp"
#include "storage/requests/grant_requests.hpp"
#include "storage/students/dirty_students.hpp"
#include "storage/videos/video_metadata.hpp"

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::seconds full_sweep_interval{3600};
// After an outage the sweep lets the broker's backlog go first, because its events mark students with a higher rank.
constexpr std::chrono::seconds time_for_queued_events{30};
constexpr int stale_batch_size = 2000;

} // namespace

async::task<void> enqueue_unfinished_students(worker_context& context)
{
    co_await context.db.transact([](db::transaction& tx) {
        recover_lost_requests(tx);
        mark_unfinished_dirty(tx);
    });
}

async::task<void> enqueue_due_students(worker_context& context)
{
    co_await context.db.autocommit(mark_due_dirty);
}

async::task<void> enqueue_stale_students(worker_context& context, base::time_point receiving_since)
{
    const auto time_receiving = std::chrono::ceil<std::chrono::seconds>(base::now() - receiving_since);
    const auto max_age = time_receiving < time_for_queued_events
                             ? full_sweep_interval
                             : std::min(time_receiving, full_sweep_interval);
    co_await context.db.transact(
        [&](db::transaction& tx) { mark_stale_dirty(tx, max_age, stale_batch_size); });
}

async::task<void> request_daily_audits(worker_context& context)
{
    co_await context.db.transact([](db::transaction& tx) {
        add_daily_audits(tx);
        purge_buyer_requests(tx);
    });
}

async::task<void> retry_rejected_calls(worker_context& context)
{
    co_await context.db.autocommit(retry_sample_calls);
}

async::task<void> update_student_counts(worker_context& context)
{
    co_await context.db.autocommit(count_video_students);
}

async::task<void> report_health(worker_context& context)
{
    const auto circuit = context.provider.circuit_state();
    const auto rate = context.settings.budget.rate;
    struct backlog_counts
    {
        grant_backlog grants;
        std::pair<int, int> students;
        bool is_paused = false;
    };
    const auto counts = co_await context.db.transact([&](db::transaction& tx) {
        backlog_counts out;
        out.is_paused = are_writes_paused(tx);
        finish_device_renewals(tx); // requests whose buyers were lost and recreated meanwhile
        budget::save_provider_state(tx, "boomstream", circuit, rate);
        flag_unreadable_api_keys(tx, context.keys, read_courses(tx));
        out.grants = count_pending_grants(tx);
        out.students = count_dirty(tx);
        return out;
    });
    static auto& fresh = metrics::get_gauge(
        "coursegate_grants_waiting", "Unconfirmed grants, by priority", {{"priority", "fresh"}});
    static auto& backfill = metrics::get_gauge(
        "coursegate_grants_waiting", "Unconfirmed grants, by priority", {{"priority", "backfill"}});
    static auto& oldest = metrics::get_gauge("coursegate_grants_oldest_seconds",
        "Age of the oldest high-priority grant, in unpaused courses with a valid API key");
    static auto& fresh_students = metrics::get_gauge("coursegate_students_waiting",
        "Students queued for reconciliation, by priority", {{"priority", "fresh"}});
    static auto& backfill_students = metrics::get_gauge("coursegate_students_waiting",
        "Students queued for reconciliation, by priority", {{"priority", "backfill"}});
    static auto& unhealthy_courses = metrics::get_gauge(
        "coursegate_courses_without_boomstream", "Courses with an invalid Boomstream API key");
    static auto& paused =
        metrics::get_gauge("coursegate_boomstream_writes_paused", "1 while writes to Boomstream are paused");
    paused.set(counts.is_paused ? 1 : 0);
    context.is_paused = counts.is_paused;
    fresh.set(counts.grants.fresh);
    backfill.set(counts.grants.backfill);
    oldest.set(static_cast<double>(counts.grants.oldest.count()));
    unhealthy_courses.set(counts.grants.unhealthy_courses);
    fresh_students.set(counts.students.first);
    backfill_students.set(counts.students.second);
}

} // namespace coursegate::boomstream_grant
