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
    loops_.add("silent workers", [this] { return check_worker_liveness(); });
}

async::task<void> task_queue::stop()
{
    is_stopping_ = true; // waiting workers return without tasks
    wake_waiting_workers();
    co_await loops_.stop();
}

void task_queue::wake_waiting_workers()
{
    for (auto* const one : waiting_)
        one->set();
}

async::task<std::vector<task>> task_queue::wait_and_lease_tasks(
    lease_filter what, lease_request params, std::chrono::seconds wait)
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
    waiter_guard mine(waiting_, executor_);
    const auto deadline = std::chrono::steady_clock::now() + (can_wait ? std::min(wait, max_wait) : 0s);
    for (;;) {
        auto given =
            co_await db_.transact([&](db::transaction& tx) { return lease_tasks(tx, what, params); });
        const auto rest = std::chrono::duration_cast<std::chrono::microseconds>(
            deadline - std::chrono::steady_clock::now());
        if (!given.empty() || rest <= 0us || is_stopping_)
            co_return given;
        const bool was_called = co_await mine.wakeup.wait_for(rest);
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
    const auto taken = co_await db_.transact(
        [](db::transaction& tx) { return reclaim_expired_leases(tx, expiry_batch_size); });
    if (taken == expiry_batch_size)
        co_return 0us;
    wake_waiting_workers(); // no NOTIFY is sent when a failed task's retry delay ends
    const auto at = co_await db_.transact([](db::transaction& tx) {
        return std::min(next_retry_time(tx).value_or(base::time_point::max()),
            next_lease_expiry(tx).value_or(base::time_point::max()));
    });
    const auto now = base::now();
    co_return at < now + db::fallback_interval ? std::max(base::duration(at - now), min_poll_delay)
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
