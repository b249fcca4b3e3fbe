#include "handlers/task_queue.hpp"

#include "storage/task_leases.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

using namespace std::chrono_literals;

constexpr int expiry_batch_size = 200;
constexpr std::chrono::microseconds work_poll = 3s; // fallback poll, in case a NOTIFY is lost
constexpr std::chrono::microseconds min_poll_delay = 50ms;
constexpr std::chrono::microseconds liveness_poll = 10s;

} // namespace

task_queue::task_queue(async::executor ex, db::pool& db) : executor_(ex), db_(db), loops_(ex)
{
    const auto& leases = loops_.add("expired leases", [this] { return sweep_expired_leases(); });
    db.wake_when(lease_or_retry_is_ending, leases.waker());
    loops_.add("waiting workers", [this]() -> async::task<std::chrono::microseconds> {
        wake_waiting_workers();
        co_return work_poll;
    });
    loops_.add("unresponsive workers", [this] { return check_worker_liveness(); });
}

async::task<void> task_queue::stop()
{
    is_stopping_ = true; // waiting workers return without tasks
    wake_waiting_workers();
    co_await loops_.stop();
}

void task_queue::wake_waiting_workers()
{
    for (auto* const waiter : waiting_)
        waiter->set();
}

async::task<std::vector<task>> task_queue::wait_and_lease_tasks(
    lease_filter filter, lease_request params, std::chrono::seconds wait)
{
    struct waiter_guard // registered before the first query, so that no wake-up after it is missed
    {
        waiter_guard(std::set<async::signal*>& all, const async::executor& ex) : waiters(all), wakeup(ex)
        {
            waiters.insert(&wakeup);
        }
        ~waiter_guard() { waiters.erase(&wakeup); }
        std::set<async::signal*>& waiters;
        async::signal wakeup;
    };
    const bool can_wait = waiting_.size() < max_waiting_workers;
    waiter_guard waiter(waiting_, executor_);
    const auto deadline = std::chrono::steady_clock::now() + (can_wait ? std::min(wait, max_wait) : 0s);
    for (;;) {
        auto leased_tasks =
            co_await db_.transact([&](db::transaction& tx) { return lease_tasks(tx, filter, params); });
        const auto time_left = std::chrono::duration_cast<std::chrono::microseconds>(
            deadline - std::chrono::steady_clock::now());
        if (!leased_tasks.empty() || time_left <= 0us || is_stopping_)
            co_return leased_tasks;
        const bool was_called = co_await waiter.wakeup.wait_for(time_left);
        if (!was_called)
            co_return std::vector<task>();
    }
}

async::task<report_result> task_queue::submit_report(lease_report report)
{
    co_return co_await db_.transact(
        [&](db::transaction& tx) { return fulfilment::apply_worker_report(tx, report); });
}

async::task<std::chrono::microseconds> task_queue::sweep_expired_leases()
{
    const auto reclaimed_count = co_await db_.transact(
        [](db::transaction& tx) { return reclaim_expired_leases(tx, expiry_batch_size); });
    if (reclaimed_count == expiry_batch_size)
        co_return 0us;
    wake_waiting_workers(); // no NOTIFY is sent when a failed task's retry delay ends
    const auto next_due_at = co_await db_.transact([](db::transaction& tx) {
        return std::min(next_retry_time(tx).value_or(base::time_point::max()),
            next_lease_expiry(tx).value_or(base::time_point::max()));
    });
    const auto now = base::now();
    co_return next_due_at < now + db::fallback_interval
        ? std::max(base::duration(next_due_at - now), min_poll_delay)
        : db::fallback_interval;
}

async::task<std::chrono::microseconds> task_queue::check_worker_liveness()
{
    static auto& silent = metrics::get_gauge("coursegate_unresponsive_workers",
        "Workers that let a lease expire and have been inactive for two lease periods");
    const auto found =
        co_await db_.transact([](db::transaction& tx) { return flag_unresponsive_workers(tx); });
    silent.set(found);
    co_return liveness_poll;
}

} // namespace coursegate::fulfilment
